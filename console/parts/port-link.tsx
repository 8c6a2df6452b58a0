/** Opens a page of the console on the node's other port. */
export function PortLink({ port, link }: { port: number | string; link: string }) {
  const url = Object.assign(new URL(`/${link}`, location.href), { port });
  return (
    <a class="button primary" href={url.href}>
      Open {url.host}
    </a>
  );
}
