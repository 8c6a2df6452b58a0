import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Caller, ModelNames } from './api.js';

export interface Session extends Caller {
  readonly model: ModelNames;
}

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  return useContext(SessionContext)!;
}

/** Only decides what the console offers. The node checks every request. */
export function may(
  { rights }: Session,
  right: 'read' | 'append' | 'remove' | 'consumers' | 'projections',
  name: string,
): boolean {
  return rights === undefined || rights[right].includes('*') || rights[right].includes(name);
}

export function mayOperate({ rights }: Session): boolean {
  return rights?.operate ?? true;
}

export function readableAggregates(session: Session): string[] {
  return session.model.aggregates.map(({ name }) => name).filter((name) => may(session, 'read', name));
}

/** A model file may replace the aggregate `customer`. The console then knows nothing about its events and its state. */
export function hasBuiltInCustomer({ model }: Session): boolean {
  return model.aggregates.some(({ name, builtIn }) => name === 'customer' && builtIn);
}
