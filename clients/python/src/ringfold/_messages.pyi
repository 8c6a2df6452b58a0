# Generated from customer_store.proto by `npm run generate`. Do not edit.
from collections.abc import Mapping, Sequence
from typing import Self

class _Message:
    @classmethod
    def FromString(cls, encoded: bytes) -> Self: ...
    def SerializeToString(self) -> bytes: ...
    def HasField(self, name: str) -> bool: ...
    def WhichOneof(self, name: str) -> str | None: ...

CONSISTENCY_LINEARIZABLE: int
CONSISTENCY_SESSION: int
CONSISTENCY_EVENTUAL: int
DIRECTION_FORWARDS: int
DIRECTION_BACKWARDS: int
REFUSAL_MODE_UNSPECIFIED: int
REFUSAL_MODE_REPORT: int
REFUSAL_MODE_HANDLE: int

class WatchRoutesRequest(_Message):
    sends_cluster_id: bool
    def __init__(self, *, sends_cluster_id: bool | None = ...) -> None: ...

class WatchRoutesResponse(_Message):
    version: int
    is_complete: bool
    nodes: Sequence[RouteNode]
    partitions: Sequence[RoutePartition]
    cluster_id: str
    feature_level: int
    ownerless_count: int
    origin_cluster_ids: Sequence[str]
    def __init__(self, *, version: int | None = ..., is_complete: bool | None = ..., nodes: Sequence[RouteNode] | None = ..., partitions: Sequence[RoutePartition] | None = ..., cluster_id: str | None = ..., feature_level: int | None = ..., ownerless_count: int | None = ..., origin_cluster_ids: Sequence[str] | None = ...) -> None: ...

class GetReadableModelRequest(_Message):
    with_outline: bool
    with_names: bool
    with_builds: bool
    with_schema: bool
    def __init__(self, *, with_outline: bool | None = ..., with_names: bool | None = ..., with_builds: bool | None = ..., with_schema: bool | None = ...) -> None: ...

class GetReadableModelResponse(_Message):
    account: str
    aggregates: Sequence[ReadableAggregate]
    masked: bool
    outline: str
    names: str
    builds: str
    other_aggregates: Sequence[str]
    other_code: Sequence[int]
    schema: str
    def __init__(self, *, account: str | None = ..., aggregates: Sequence[ReadableAggregate] | None = ..., masked: bool | None = ..., outline: str | None = ..., names: str | None = ..., builds: str | None = ..., other_aggregates: Sequence[str] | None = ..., other_code: Sequence[int] | None = ..., schema: str | None = ...) -> None: ...

class ReadableAggregate(_Message):
    type: str
    fingerprint: str
    max_count: int
    max_age_ms: int
    lacks_mask: bool
    def __init__(self, *, type: str | None = ..., fingerprint: str | None = ..., max_count: int | None = ..., max_age_ms: int | None = ..., lacks_mask: bool | None = ...) -> None: ...

class RouteNode(_Message):
    node_id: str
    address: str
    zone: str
    def __init__(self, *, node_id: str | None = ..., address: str | None = ..., zone: str | None = ...) -> None: ...

class RoutePartition(_Message):
    partition: int
    start: int
    end: int
    leader_node_id: str
    replica_node_ids: Sequence[str]
    def __init__(self, *, partition: int | None = ..., start: int | None = ..., end: int | None = ..., leader_node_id: str | None = ..., replica_node_ids: Sequence[str] | None = ...) -> None: ...

class ExchangeRequest(_Message):
    calls: Sequence[ExchangeCall]
    cancelled: Sequence[int]
    def __init__(self, *, calls: Sequence[ExchangeCall] | None = ..., cancelled: Sequence[int] | None = ...) -> None: ...

class ExchangeCall(_Message):
    id: int
    deadline_ms: int
    get: GetRequest
    append: AppendRequest
    remove: RemoveRequest
    confirm: ConfirmRequest
    write: WriteRequest
    get_values: GetValuesRequest
    find: FindRequest
    read_projection: ReadProjectionRequest
    read_totals: ReadTotalsRequest
    identify: IdentifyRequest
    get_person: GetPersonRequest
    report: ReportRequest
    finish_events: FinishEventsRequest
    get_person_segments: GetPersonSegmentsRequest
    get_person_overview: GetPersonOverviewRequest
    list_segment_members: ListSegmentMembersRequest
    read: ReadRequest
    check_appends: CheckAppendsRequest
    pass_on: bool
    watch: int
    def __init__(self, *, id: int | None = ..., deadline_ms: int | None = ..., get: GetRequest | None = ..., append: AppendRequest | None = ..., remove: RemoveRequest | None = ..., confirm: ConfirmRequest | None = ..., write: WriteRequest | None = ..., get_values: GetValuesRequest | None = ..., find: FindRequest | None = ..., read_projection: ReadProjectionRequest | None = ..., read_totals: ReadTotalsRequest | None = ..., identify: IdentifyRequest | None = ..., get_person: GetPersonRequest | None = ..., report: ReportRequest | None = ..., finish_events: FinishEventsRequest | None = ..., get_person_segments: GetPersonSegmentsRequest | None = ..., get_person_overview: GetPersonOverviewRequest | None = ..., list_segment_members: ListSegmentMembersRequest | None = ..., read: ReadRequest | None = ..., check_appends: CheckAppendsRequest | None = ..., pass_on: bool | None = ..., watch: int | None = ...) -> None: ...

class ConfirmRequest(_Message):
    epochs: Sequence[int]
    wait_ms: int
    def __init__(self, *, epochs: Sequence[int] | None = ..., wait_ms: int | None = ...) -> None: ...

class ConfirmResponse(_Message):
    confirmed: Sequence[int]
    lost: Sequence[int]
    def __init__(self, *, confirmed: Sequence[int] | None = ..., lost: Sequence[int] | None = ...) -> None: ...

class WatchesEnded(_Message):
    watches: Sequence[int]
    def __init__(self, *, watches: Sequence[int] | None = ...) -> None: ...

class ExchangeResponse(_Message):
    answers: Sequence[ExchangeAnswer]
    def __init__(self, *, answers: Sequence[ExchangeAnswer] | None = ...) -> None: ...

class ExchangeAnswer(_Message):
    id: int
    get: GetResponse
    append: AppendResponse
    remove: RemoveResponse
    error: ErrorDetail
    confirm: ConfirmResponse
    ended: WatchesEnded
    write: WriteResponse
    get_values: GetValuesResponse
    find: FindResponse
    read_projection: ReadProjectionResponse
    identify: IdentifyResponse
    get_person: GetPersonResponse
    report: ReportResponse
    get_person_segments: GetPersonSegmentsResponse
    get_person_overview: GetPersonOverviewResponse
    list_segment_members: ListSegmentMembersResponse
    read: ReadResponse
    finish_events: FinishEventsResponse
    check_appends: CheckAppendsResponse
    read_totals: ReadTotalsResponse
    epoch: int
    def __init__(self, *, id: int | None = ..., get: GetResponse | None = ..., append: AppendResponse | None = ..., remove: RemoveResponse | None = ..., error: ErrorDetail | None = ..., confirm: ConfirmResponse | None = ..., ended: WatchesEnded | None = ..., write: WriteResponse | None = ..., get_values: GetValuesResponse | None = ..., find: FindResponse | None = ..., read_projection: ReadProjectionResponse | None = ..., identify: IdentifyResponse | None = ..., get_person: GetPersonResponse | None = ..., report: ReportResponse | None = ..., get_person_segments: GetPersonSegmentsResponse | None = ..., get_person_overview: GetPersonOverviewResponse | None = ..., list_segment_members: ListSegmentMembersResponse | None = ..., read: ReadResponse | None = ..., finish_events: FinishEventsResponse | None = ..., check_appends: CheckAppendsResponse | None = ..., read_totals: ReadTotalsResponse | None = ..., epoch: int | None = ...) -> None: ...

class ProposedEvent(_Message):
    type: str
    version: int
    data: bytes
    metadata: bytes
    occurred_at_ms: int
    def __init__(self, *, type: str | None = ..., version: int | None = ..., data: bytes | None = ..., metadata: bytes | None = ..., occurred_at_ms: int | None = ...) -> None: ...

class RecordedEvent(_Message):
    customer_id: str
    aggregate_type: str
    revision: int
    type: str
    version: int
    data: bytes
    metadata: bytes
    occurred_at_ms: int
    recorded_at_ms: int
    append_id: bytes
    is_time_given: bool
    state_before: StateBefore
    actor: str
    is_imported: bool
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., revision: int | None = ..., type: str | None = ..., version: int | None = ..., data: bytes | None = ..., metadata: bytes | None = ..., occurred_at_ms: int | None = ..., recorded_at_ms: int | None = ..., append_id: bytes | None = ..., is_time_given: bool | None = ..., state_before: StateBefore | None = ..., actor: str | None = ..., is_imported: bool | None = ...) -> None: ...

class StateBefore(_Message):
    state: bytes
    state_version: int
    recorded_at_ms: int
    def __init__(self, *, state: bytes | None = ..., state_version: int | None = ..., recorded_at_ms: int | None = ...) -> None: ...

class StreamRemoval(_Message):
    customer_id: str
    customer_hash: int
    customer_digest: bytes
    aggregate_type: str
    last_revision: int
    last_recorded_at_ms: int
    audit: RemovalAudit
    is_redaction: bool
    def __init__(self, *, customer_id: str | None = ..., customer_hash: int | None = ..., customer_digest: bytes | None = ..., aggregate_type: str | None = ..., last_revision: int | None = ..., last_recorded_at_ms: int | None = ..., audit: RemovalAudit | None = ..., is_redaction: bool | None = ...) -> None: ...

class RemovalAudit(_Message):
    actor: str
    at_ms: int
    def __init__(self, *, actor: str | None = ..., at_ms: int | None = ...) -> None: ...

class ExpectedRevision(_Message):
    any: Empty
    no_stream: Empty
    stream_exists: Empty
    exact: int
    def __init__(self, *, any: Empty | None = ..., no_stream: Empty | None = ..., stream_exists: Empty | None = ..., exact: int | None = ...) -> None: ...

class Empty(_Message):
    def __init__(self) -> None: ...

class AppendRequest(_Message):
    customer_id: str
    aggregate_type: str
    append_id: bytes
    expected_revision: ExpectedRevision
    events: Sequence[ProposedEvent]
    space: str
    is_imported: bool
    guards: Sequence[StreamGuard]
    not_removed_after: int
    skips_rules: bool
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., append_id: bytes | None = ..., expected_revision: ExpectedRevision | None = ..., events: Sequence[ProposedEvent] | None = ..., space: str | None = ..., is_imported: bool | None = ..., guards: Sequence[StreamGuard] | None = ..., not_removed_after: int | None = ..., skips_rules: bool | None = ...) -> None: ...

class StreamGuard(_Message):
    aggregate_type: str
    expected_revision: ExpectedRevision
    def __init__(self, *, aggregate_type: str | None = ..., expected_revision: ExpectedRevision | None = ...) -> None: ...

class AppendResponse(_Message):
    first_revision: int
    last_revision: int
    session_token: str
    repeated: bool
    began_stream: bool
    filtered_events: int
    warnings: Sequence[ReportWarning]
    def __init__(self, *, first_revision: int | None = ..., last_revision: int | None = ..., session_token: str | None = ..., repeated: bool | None = ..., began_stream: bool | None = ..., filtered_events: int | None = ..., warnings: Sequence[ReportWarning] | None = ...) -> None: ...

class AppendBatchRequest(_Message):
    appends: Sequence[AppendRequest]
    def __init__(self, *, appends: Sequence[AppendRequest] | None = ...) -> None: ...

class AppendBatchResponse(_Message):
    class Result(_Message):
        ok: AppendResponse
        error: ErrorDetail
        def __init__(self, *, ok: AppendResponse | None = ..., error: ErrorDetail | None = ...) -> None: ...
    results: Sequence[AppendBatchResponse.Result]
    def __init__(self, *, results: Sequence[AppendBatchResponse.Result] | None = ...) -> None: ...

class CheckAppendsRequest(_Message):
    appends: Sequence[AppendRequest]
    def __init__(self, *, appends: Sequence[AppendRequest] | None = ...) -> None: ...

class CheckAppendsResponse(_Message):
    last_revision: int
    has_events: bool
    checks: Sequence[AppendCheck]
    rule_reads: Sequence[str]
    def __init__(self, *, last_revision: int | None = ..., has_events: bool | None = ..., checks: Sequence[AppendCheck] | None = ..., rule_reads: Sequence[str] | None = ...) -> None: ...

class AppendCheck(_Message):
    class NewKey(_Message):
        index: str
        key: str
        def __init__(self, *, index: str | None = ..., key: str | None = ...) -> None: ...
    error: ErrorDetail
    known: AppendBatchResponse.Result
    is_removed: bool
    has_rules: bool
    rule_error: ErrorDetail
    new_keys: Sequence[AppendCheck.NewKey]
    def __init__(self, *, error: ErrorDetail | None = ..., known: AppendBatchResponse.Result | None = ..., is_removed: bool | None = ..., has_rules: bool | None = ..., rule_error: ErrorDetail | None = ..., new_keys: Sequence[AppendCheck.NewKey] | None = ...) -> None: ...

class GetRequest(_Message):
    customer_id: str
    aggregate_type: str
    at_revision: int
    at_time_ms: int
    not_modified_since: NotModifiedSince
    consistency: int
    session_token: str
    space: str
    occurred_by_ms: int
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., at_revision: int | None = ..., at_time_ms: int | None = ..., not_modified_since: NotModifiedSince | None = ..., consistency: int | None = ..., session_token: str | None = ..., space: str | None = ..., occurred_by_ms: int | None = ...) -> None: ...

class NotModifiedSince(_Message):
    revision: int
    state_version: int
    session_token: str
    def __init__(self, *, revision: int | None = ..., state_version: int | None = ..., session_token: str | None = ...) -> None: ...

class GetResponse(_Message):
    STATUS_NOT_FOUND: int
    STATUS_FOUND: int
    STATUS_REMOVED: int
    STATUS_NOT_MODIFIED: int
    status: int
    state: bytes
    revision: int
    state_version: int
    session_token: str
    recorded_at_ms: int
    def __init__(self, *, status: int | None = ..., state: bytes | None = ..., revision: int | None = ..., state_version: int | None = ..., session_token: str | None = ..., recorded_at_ms: int | None = ...) -> None: ...

class BatchGetRequest(_Message):
    gets: Sequence[GetRequest]
    def __init__(self, *, gets: Sequence[GetRequest] | None = ...) -> None: ...

class BatchGetResponse(_Message):
    class Result(_Message):
        ok: GetResponse
        error: ErrorDetail
        def __init__(self, *, ok: GetResponse | None = ..., error: ErrorDetail | None = ...) -> None: ...
    results: Sequence[BatchGetResponse.Result]
    def __init__(self, *, results: Sequence[BatchGetResponse.Result] | None = ...) -> None: ...

class ReadRequest(_Message):
    customer_id: str
    aggregate_type: str
    direction: int
    from_revision: int
    limit: int
    consistency: int
    session_token: str
    space: str
    to_revision: int
    as_stored: bool
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., direction: int | None = ..., from_revision: int | None = ..., limit: int | None = ..., consistency: int | None = ..., session_token: str | None = ..., space: str | None = ..., to_revision: int | None = ..., as_stored: bool | None = ...) -> None: ...

class ReadResponse(_Message):
    events: Sequence[RecordedEvent]
    last_revision: int
    def __init__(self, *, events: Sequence[RecordedEvent] | None = ..., last_revision: int | None = ...) -> None: ...

class SubscribeRequest(_Message):
    beginning: Empty
    now: Empty
    checkpoint: str
    partitions: Sequence[int]
    aggregate_types: Sequence[str]
    event_types: Sequence[str]
    space: str
    as_stored: bool
    removals: bool
    redactions: bool
    def __init__(self, *, beginning: Empty | None = ..., now: Empty | None = ..., checkpoint: str | None = ..., partitions: Sequence[int] | None = ..., aggregate_types: Sequence[str] | None = ..., event_types: Sequence[str] | None = ..., space: str | None = ..., as_stored: bool | None = ..., removals: bool | None = ..., redactions: bool | None = ...) -> None: ...

class SubscribeResponse(_Message):
    events: Sequence[SubscribedEvent]
    checkpoint: str
    caught_up: bool
    removals: Sequence[SubscribedRemoval]
    tells_removals: bool
    def __init__(self, *, events: Sequence[SubscribedEvent] | None = ..., checkpoint: str | None = ..., caught_up: bool | None = ..., removals: Sequence[SubscribedRemoval] | None = ..., tells_removals: bool | None = ...) -> None: ...

class SubscribedEvent(_Message):
    event: RecordedEvent
    partition: int
    cursor: bytes
    def __init__(self, *, event: RecordedEvent | None = ..., partition: int | None = ..., cursor: bytes | None = ...) -> None: ...

class SubscribedRemoval(_Message):
    removal: StreamRemoval
    partition: int
    cursor: bytes
    continues: bool
    def __init__(self, *, removal: StreamRemoval | None = ..., partition: int | None = ..., cursor: bytes | None = ..., continues: bool | None = ...) -> None: ...

class RemoveRequest(_Message):
    customer_id: str
    aggregate_type: str
    expected_revision: int
    space: str
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., expected_revision: int | None = ..., space: str | None = ...) -> None: ...

class RemoveResponse(_Message):
    removed_streams: int
    session_token: str
    removed_values: int
    def __init__(self, *, removed_streams: int | None = ..., session_token: str | None = ..., removed_values: int | None = ...) -> None: ...

class RedactRequest(_Message):
    customer_id: str
    aggregate_type: str
    revision: int
    path: Sequence[str]
    replacement: bytes
    space: str
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., revision: int | None = ..., path: Sequence[str] | None = ..., replacement: bytes | None = ..., space: str | None = ...) -> None: ...

class RedactResponse(_Message):
    repeated: bool
    session_token: str
    other_ids: Sequence[str]
    def __init__(self, *, repeated: bool | None = ..., session_token: str | None = ..., other_ids: Sequence[str] | None = ...) -> None: ...

class Redaction(_Message):
    class Replacement(_Message):
        path: Sequence[str]
        json: str
        def __init__(self, *, path: Sequence[str] | None = ..., json: str | None = ...) -> None: ...
    aggregate_type: str
    revision: int
    append_ids: Sequence[str]
    replacements: Sequence[Redaction.Replacement]
    at_ms: int
    actor: str
    def __init__(self, *, aggregate_type: str | None = ..., revision: int | None = ..., append_ids: Sequence[str] | None = ..., replacements: Sequence[Redaction.Replacement] | None = ..., at_ms: int | None = ..., actor: str | None = ...) -> None: ...

class AwaitErasureRequest(_Message):
    customer_hashes: Sequence[int]
    wait_ms: int
    def __init__(self, *, customer_hashes: Sequence[int] | None = ..., wait_ms: int | None = ...) -> None: ...

class AwaitErasureResponse(_Message):
    class Node(_Message):
        node_id: str
        address: str
        copies: int
        obstacle: str
        def __init__(self, *, node_id: str | None = ..., address: str | None = ..., copies: int | None = ..., obstacle: str | None = ...) -> None: ...
    is_complete: bool
    cluster_id: str
    checked_at_ms: int
    nodes: Sequence[AwaitErasureResponse.Node]
    unconfirmed_partitions: Sequence[int]
    former_node_ids: Sequence[str]
    database: str
    def __init__(self, *, is_complete: bool | None = ..., cluster_id: str | None = ..., checked_at_ms: int | None = ..., nodes: Sequence[AwaitErasureResponse.Node] | None = ..., unconfirmed_partitions: Sequence[int] | None = ..., former_node_ids: Sequence[str] | None = ..., database: str | None = ...) -> None: ...

class ExplainRequest(_Message):
    customer_id: str
    aggregate_type: str
    path: Sequence[str]
    at_revision: int
    space: str
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., path: Sequence[str] | None = ..., at_revision: int | None = ..., space: str | None = ...) -> None: ...

class ExplainResponse(_Message):
    value: bytes
    events: Sequence[RecordedEvent]
    revision: int
    def __init__(self, *, value: bytes | None = ..., events: Sequence[RecordedEvent] | None = ..., revision: int | None = ...) -> None: ...

class ExportRequest(_Message):
    partition: int
    customer_id: str
    space: str
    after: bytes
    last_hash: int
    def __init__(self, *, partition: int | None = ..., customer_id: str | None = ..., space: str | None = ..., after: bytes | None = ..., last_hash: int | None = ...) -> None: ...

class ExportResponse(_Message):
    customers: Sequence[CustomerHistory]
    cursor: bytes
    def __init__(self, *, customers: Sequence[CustomerHistory] | None = ..., cursor: bytes | None = ...) -> None: ...

class CustomerHistory(_Message):
    class RemovedAppend(_Message):
        append_id: bytes
        first_revision: int
        last_revision: int
        request_digest: bytes
        def __init__(self, *, append_id: bytes | None = ..., first_revision: int | None = ..., last_revision: int | None = ..., request_digest: bytes | None = ...) -> None: ...
    class KnownAppend(_Message):
        append_id: bytes
        request_digest: bytes
        value_version: int
        has_no_events: bool
        def __init__(self, *, append_id: bytes | None = ..., request_digest: bytes | None = ..., value_version: int | None = ..., has_no_events: bool | None = ...) -> None: ...
    class ReturningAppend(_Message):
        append_id: bytes
        origin_append_id: bytes
        origin_revision: int
        earlier_append_ids: Sequence[bytes]
        def __init__(self, *, append_id: bytes | None = ..., origin_append_id: bytes | None = ..., origin_revision: int | None = ..., earlier_append_ids: Sequence[bytes] | None = ...) -> None: ...
    class KeyCheck(_Message):
        aggregate_type: str
        events: Sequence[RecordedEvent]
        continuation: str
        def __init__(self, *, aggregate_type: str | None = ..., events: Sequence[RecordedEvent] | None = ..., continuation: str | None = ...) -> None: ...
    class EarlierState(_Message):
        aggregate_type: str
        revision: int
        recorded_at_ms: int
        state: bytes
        state_version: int
        def __init__(self, *, aggregate_type: str | None = ..., revision: int | None = ..., recorded_at_ms: int | None = ..., state: bytes | None = ..., state_version: int | None = ...) -> None: ...
    class Value(_Message):
        name: str
        value: bytes
        version: int
        expires_at_ms: int
        def __init__(self, *, name: str | None = ..., value: bytes | None = ..., version: int | None = ..., expires_at_ms: int | None = ...) -> None: ...
    customer_id: str
    customer_hash: int
    customer_digest: bytes
    removals: Sequence[StreamRemoval]
    removed_appends: Sequence[CustomerHistory.RemovedAppend]
    events: Sequence[RecordedEvent]
    after_append_id: bytes
    values: Sequence[CustomerHistory.Value]
    removed_value_version: int
    earlier_states: Sequence[CustomerHistory.EarlierState]
    known_appends: Sequence[CustomerHistory.KnownAppend]
    revives_values: bool
    redactions: Sequence[Redaction]
    not_removed_after: int
    settles_sales: bool
    undoes_removals_since_ms: int
    returning_appends: Sequence[CustomerHistory.ReturningAppend]
    key_check: CustomerHistory.KeyCheck
    def __init__(self, *, customer_id: str | None = ..., customer_hash: int | None = ..., customer_digest: bytes | None = ..., removals: Sequence[StreamRemoval] | None = ..., removed_appends: Sequence[CustomerHistory.RemovedAppend] | None = ..., events: Sequence[RecordedEvent] | None = ..., after_append_id: bytes | None = ..., values: Sequence[CustomerHistory.Value] | None = ..., removed_value_version: int | None = ..., earlier_states: Sequence[CustomerHistory.EarlierState] | None = ..., known_appends: Sequence[CustomerHistory.KnownAppend] | None = ..., revives_values: bool | None = ..., redactions: Sequence[Redaction] | None = ..., not_removed_after: int | None = ..., settles_sales: bool | None = ..., undoes_removals_since_ms: int | None = ..., returning_appends: Sequence[CustomerHistory.ReturningAppend] | None = ..., key_check: CustomerHistory.KeyCheck | None = ...) -> None: ...

class RestoreRequest(_Message):
    customers: Sequence[CustomerHistory]
    def __init__(self, *, customers: Sequence[CustomerHistory] | None = ...) -> None: ...

class RestoreResponse(_Message):
    class Result(_Message):
        ok: RestoredHistory
        error: ErrorDetail
        def __init__(self, *, ok: RestoredHistory | None = ..., error: ErrorDetail | None = ...) -> None: ...
    results: Sequence[RestoreResponse.Result]
    def __init__(self, *, results: Sequence[RestoreResponse.Result] | None = ...) -> None: ...

class RestoreBackupRequest(_Message):
    step: bytes
    def __init__(self, *, step: bytes | None = ...) -> None: ...

class RestoreBackupResponse(_Message):
    answer: bytes
    def __init__(self, *, answer: bytes | None = ...) -> None: ...

class RestoredHistory(_Message):
    events: int
    repeated_events: int
    moved_events: int
    removed_events: int
    removals: int
    session_token: str
    values: int
    repeated_values: int
    removed_values: int
    doubtful_sales: int
    undone_removal: UndoneRemoval
    doubtful_projections: Sequence[str]
    continuation: str
    def __init__(self, *, events: int | None = ..., repeated_events: int | None = ..., moved_events: int | None = ..., removed_events: int | None = ..., removals: int | None = ..., session_token: str | None = ..., values: int | None = ..., repeated_values: int | None = ..., removed_values: int | None = ..., doubtful_sales: int | None = ..., undone_removal: UndoneRemoval | None = ..., doubtful_projections: Sequence[str] | None = ..., continuation: str | None = ...) -> None: ...

class UndoneRemoval(_Message):
    removed_ids: Sequence[str]
    unnamed_customers: int
    returned_ids: Sequence[str]
    is_recorded: bool
    has_deletion_request: bool
    def __init__(self, *, removed_ids: Sequence[str] | None = ..., unnamed_customers: int | None = ..., returned_ids: Sequence[str] | None = ..., is_recorded: bool | None = ..., has_deletion_request: bool | None = ...) -> None: ...

class WriteRequest(_Message):
    class Stream(_Message):
        aggregate_type: str
        expected_revision: ExpectedRevision
        events: Sequence[ProposedEvent]
        def __init__(self, *, aggregate_type: str | None = ..., expected_revision: ExpectedRevision | None = ..., events: Sequence[ProposedEvent] | None = ...) -> None: ...
    customer_id: str
    append_id: bytes
    streams: Sequence[WriteRequest.Stream]
    values: Sequence[ValueChange]
    space: str
    not_removed_after: int
    is_imported: bool
    skips_rules: bool
    def __init__(self, *, customer_id: str | None = ..., append_id: bytes | None = ..., streams: Sequence[WriteRequest.Stream] | None = ..., values: Sequence[ValueChange] | None = ..., space: str | None = ..., not_removed_after: int | None = ..., is_imported: bool | None = ..., skips_rules: bool | None = ...) -> None: ...

class ValueChange(_Message):
    name: str
    value: bytes
    expected_version: int
    ttl_ms: int
    def __init__(self, *, name: str | None = ..., value: bytes | None = ..., expected_version: int | None = ..., ttl_ms: int | None = ...) -> None: ...

class WriteResponse(_Message):
    class Stream(_Message):
        first_revision: int
        last_revision: int
        began_stream: bool
        filtered_events: int
        warnings: Sequence[ReportWarning]
        def __init__(self, *, first_revision: int | None = ..., last_revision: int | None = ..., began_stream: bool | None = ..., filtered_events: int | None = ..., warnings: Sequence[ReportWarning] | None = ...) -> None: ...
    streams: Sequence[WriteResponse.Stream]
    value_version: int
    session_token: str
    repeated: bool
    def __init__(self, *, streams: Sequence[WriteResponse.Stream] | None = ..., value_version: int | None = ..., session_token: str | None = ..., repeated: bool | None = ...) -> None: ...

class GetValuesRequest(_Message):
    customer_id: str
    names: Sequence[str]
    names_only: bool
    consistency: int
    session_token: str
    space: str
    def __init__(self, *, customer_id: str | None = ..., names: Sequence[str] | None = ..., names_only: bool | None = ..., consistency: int | None = ..., session_token: str | None = ..., space: str | None = ...) -> None: ...

class GetValuesResponse(_Message):
    class Value(_Message):
        name: str
        value: bytes
        version: int
        expires_at_ms: int
        def __init__(self, *, name: str | None = ..., value: bytes | None = ..., version: int | None = ..., expires_at_ms: int | None = ...) -> None: ...
    values: Sequence[GetValuesResponse.Value]
    session_token: str
    def __init__(self, *, values: Sequence[GetValuesResponse.Value] | None = ..., session_token: str | None = ...) -> None: ...

class KeySelection(_Message):
    equals: bytes
    prefix: bytes
    to: bytes
    def __init__(self, *, equals: bytes | None = ..., prefix: bytes | None = ..., to: bytes | None = ...) -> None: ...

class FindRequest(_Message):
    index: str
    keys: KeySelection
    limit: int
    page_token: str
    descending: bool
    space: str
    def __init__(self, *, index: str | None = ..., keys: KeySelection | None = ..., limit: int | None = ..., page_token: str | None = ..., descending: bool | None = ..., space: str | None = ...) -> None: ...

class FindResponse(_Message):
    class Found(_Message):
        customer_id: str
        key: bytes
        def __init__(self, *, customer_id: str | None = ..., key: bytes | None = ...) -> None: ...
    customers: Sequence[FindResponse.Found]
    next_page_token: str
    aggregate_type: str
    def __init__(self, *, customers: Sequence[FindResponse.Found] | None = ..., next_page_token: str | None = ..., aggregate_type: str | None = ...) -> None: ...

class ReadProjectionRequest(_Message):
    projection: str
    keys: KeySelection
    limit: int
    page_token: str
    descending: bool
    space: str
    def __init__(self, *, projection: str | None = ..., keys: KeySelection | None = ..., limit: int | None = ..., page_token: str | None = ..., descending: bool | None = ..., space: str | None = ...) -> None: ...

class ReadProjectionResponse(_Message):
    class Entry(_Message):
        key: bytes
        value: bytes
        def __init__(self, *, key: bytes | None = ..., value: bytes | None = ...) -> None: ...
    entries: Sequence[ReadProjectionResponse.Entry]
    next_page_token: str
    def __init__(self, *, entries: Sequence[ReadProjectionResponse.Entry] | None = ..., next_page_token: str | None = ...) -> None: ...

class ReadTotalsRequest(_Message):
    index: str
    keys: KeySelection
    limit: int
    page_token: str
    descending: bool
    space: str
    def __init__(self, *, index: str | None = ..., keys: KeySelection | None = ..., limit: int | None = ..., page_token: str | None = ..., descending: bool | None = ..., space: str | None = ...) -> None: ...

class ReadTotalsResponse(_Message):
    class Total(_Message):
        key: bytes
        customers: int
        sum: int
        def __init__(self, *, key: bytes | None = ..., customers: int | None = ..., sum: int | None = ...) -> None: ...
    totals: Sequence[ReadTotalsResponse.Total]
    next_page_token: str
    def __init__(self, *, totals: Sequence[ReadTotalsResponse.Total] | None = ..., next_page_token: str | None = ...) -> None: ...

class Consumer(_Message):
    name: str
    aggregate_types: Sequence[str]
    event_types: Sequence[str]
    beginning: Empty
    recorded_from_ms: int
    began_ago_ms: int
    began_at_ms: int
    skips_imported: bool
    refusal_mode: int
    keeps_withdrawals: bool
    def __init__(self, *, name: str | None = ..., aggregate_types: Sequence[str] | None = ..., event_types: Sequence[str] | None = ..., beginning: Empty | None = ..., recorded_from_ms: int | None = ..., began_ago_ms: int | None = ..., began_at_ms: int | None = ..., skips_imported: bool | None = ..., refusal_mode: int | None = ..., keeps_withdrawals: bool | None = ...) -> None: ...

class TakeEventsRequest(_Message):
    node_id: str
    consumer: Consumer
    session_id: str
    capacity: int
    wait_ms: int
    received_id: int
    is_leaving: bool
    done_ids: Sequence[int]
    def __init__(self, *, node_id: str | None = ..., consumer: Consumer | None = ..., session_id: str | None = ..., capacity: int | None = ..., wait_ms: int | None = ..., received_id: int | None = ..., is_leaving: bool | None = ..., done_ids: Sequence[int] | None = ...) -> None: ...

class TakeEventsResponse(_Message):
    deliveries: Sequence[Delivery]
    def __init__(self, *, deliveries: Sequence[Delivery] | None = ...) -> None: ...

class Delivery(_Message):
    id: int
    key: str
    attempt: int
    state: bytes
    event: RecordedEvent
    timer: Timer
    refusal: RefusedWrite
    losses: int
    def __init__(self, *, id: int | None = ..., key: str | None = ..., attempt: int | None = ..., state: bytes | None = ..., event: RecordedEvent | None = ..., timer: Timer | None = ..., refusal: RefusedWrite | None = ..., losses: int | None = ...) -> None: ...

class RefusedWrite(_Message):
    customer_id: str
    aggregate_type: str
    event: RecordedEvent
    timer: Timer
    write: WriteRequest
    error: ErrorDetail
    is_final: bool
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., event: RecordedEvent | None = ..., timer: Timer | None = ..., write: WriteRequest | None = ..., error: ErrorDetail | None = ..., is_final: bool | None = ...) -> None: ...

class Timer(_Message):
    customer_id: str
    aggregate_type: str
    name: str
    data: bytes
    due_at_ms: int
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., name: str | None = ..., data: bytes | None = ..., due_at_ms: int | None = ...) -> None: ...

class FinishEventsRequest(_Message):
    node_id: str
    consumer: str
    session_id: str
    deliveries: Sequence[FinishedDelivery]
    def __init__(self, *, node_id: str | None = ..., consumer: str | None = ..., session_id: str | None = ..., deliveries: Sequence[FinishedDelivery] | None = ...) -> None: ...

class FinishedDelivery(_Message):
    class Later(_Message):
        name: str
        after_ms: int
        data: bytes
        at_ms: int
        def __init__(self, *, name: str | None = ..., after_ms: int | None = ..., data: bytes | None = ..., at_ms: int | None = ...) -> None: ...
    class Done(_Message):
        state: bytes
        writes: Sequence[WriteRequest]
        later: Sequence[FinishedDelivery.Later]
        cancelled: Sequence[str]
        def __init__(self, *, state: bytes | None = ..., writes: Sequence[WriteRequest] | None = ..., later: Sequence[FinishedDelivery.Later] | None = ..., cancelled: Sequence[str] | None = ...) -> None: ...
    class Failed(_Message):
        message: str
        retry_after_ms: int
        is_parked: bool
        def __init__(self, *, message: str | None = ..., retry_after_ms: int | None = ..., is_parked: bool | None = ...) -> None: ...
    id: int
    done: FinishedDelivery.Done
    failed: FinishedDelivery.Failed
    def __init__(self, *, id: int | None = ..., done: FinishedDelivery.Done | None = ..., failed: FinishedDelivery.Failed | None = ...) -> None: ...

class FinishEventsResponse(_Message):
    class Result(_Message):
        ok: Empty
        error: ErrorDetail
        def __init__(self, *, ok: Empty | None = ..., error: ErrorDetail | None = ...) -> None: ...
    results: Sequence[FinishEventsResponse.Result]
    def __init__(self, *, results: Sequence[FinishEventsResponse.Result] | None = ...) -> None: ...

class ListConsumersRequest(_Message):
    node_id: str
    consumer: str
    limit: int
    with_inventory: bool
    def __init__(self, *, node_id: str | None = ..., consumer: str | None = ..., limit: int | None = ..., with_inventory: bool | None = ...) -> None: ...

class ListConsumersResponse(_Message):
    consumers: Sequence[ConsumerView]
    def __init__(self, *, consumers: Sequence[ConsumerView] | None = ...) -> None: ...

class ConsumerView(_Message):
    class Inventory(_Message):
        states: int
        timers: int
        writes: int
        failures: int
        def __init__(self, *, states: int | None = ..., timers: int | None = ..., writes: int | None = ..., failures: int | None = ...) -> None: ...
    name: str
    aggregate_types: Sequence[str]
    event_types: Sequence[str]
    sessions: int
    appends_behind: int
    behind_ms: int
    waiting_count: int
    parked_count: int
    events: Sequence[TroubledEvent]
    skips_imported: bool
    inventory: ConsumerView.Inventory
    unserved: Sequence[str]
    def __init__(self, *, name: str | None = ..., aggregate_types: Sequence[str] | None = ..., event_types: Sequence[str] | None = ..., sessions: int | None = ..., appends_behind: int | None = ..., behind_ms: int | None = ..., waiting_count: int | None = ..., parked_count: int | None = ..., events: Sequence[TroubledEvent] | None = ..., skips_imported: bool | None = ..., inventory: ConsumerView.Inventory | None = ..., unserved: Sequence[str] | None = ...) -> None: ...

class TroubledEvent(_Message):
    customer_id: str
    aggregate_type: str
    revision: int
    timer: str
    is_parked: bool
    attempts: int
    message: str
    retry_at_ms: int
    def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., revision: int | None = ..., timer: str | None = ..., is_parked: bool | None = ..., attempts: int | None = ..., message: str | None = ..., retry_at_ms: int | None = ...) -> None: ...

class ChangeConsumerRequest(_Message):
    ACTION_UNSPECIFIED: int
    ACTION_RETRY: int
    ACTION_SKIP: int
    ACTION_FORGET: int
    ACTION_NARROW: int
    node_id: str
    consumer: str
    action: int
    customer_id: str
    def __init__(self, *, node_id: str | None = ..., consumer: str | None = ..., action: int | None = ..., customer_id: str | None = ...) -> None: ...

class ChangeConsumerResponse(_Message):
    changed: int
    def __init__(self, *, changed: int | None = ...) -> None: ...

class ErrorDetail(_Message):
    code: str
    message: str
    retryable: bool
    retry_after_ms: int
    details: Mapping[str, str]
    def __init__(self, *, code: str | None = ..., message: str | None = ..., retryable: bool | None = ..., retry_after_ms: int | None = ..., details: Mapping[str, str] | None = ...) -> None: ...

class Identifier(_Message):
    kind: str
    value: str
    def __init__(self, *, kind: str | None = ..., value: str | None = ...) -> None: ...

class IdentifyRequest(_Message):
    customer_id: str
    identifiers: Sequence[Identifier]
    is_guest: bool
    occurred_at_ms: int
    is_passive: bool
    is_dry_run: bool
    is_imported: bool
    contact: str
    named_sale: str
    as_of_ms: int
    def __init__(self, *, customer_id: str | None = ..., identifiers: Sequence[Identifier] | None = ..., is_guest: bool | None = ..., occurred_at_ms: int | None = ..., is_passive: bool | None = ..., is_dry_run: bool | None = ..., is_imported: bool | None = ..., contact: str | None = ..., named_sale: str | None = ..., as_of_ms: int | None = ...) -> None: ...

class IdentifyResponse(_Message):
    STATUS_UNSPECIFIED: int
    STATUS_FOUND: int
    STATUS_CREATED: int
    STATUS_SUPPRESSED: int
    status: int
    customer_id: str
    linked: Sequence[str]
    refusals: Sequence[Refusal]
    removed_at_ms: int
    has_identities: bool
    former_address: str
    tombstones: Sequence[OrderTombstone]
    def __init__(self, *, status: int | None = ..., customer_id: str | None = ..., linked: Sequence[str] | None = ..., refusals: Sequence[Refusal] | None = ..., removed_at_ms: int | None = ..., has_identities: bool | None = ..., former_address: str | None = ..., tombstones: Sequence[OrderTombstone] | None = ...) -> None: ...

class OrderTombstone(_Message):
    as_of_ms: int
    by: str
    placed_at_ms: int
    def __init__(self, *, as_of_ms: int | None = ..., by: str | None = ..., placed_at_ms: int | None = ...) -> None: ...

class Refusal(_Message):
    kind: str
    value: str
    reason: str
    customer_id: str
    holder_id: str
    at_ms: int
    def __init__(self, *, kind: str | None = ..., value: str | None = ..., reason: str | None = ..., customer_id: str | None = ..., holder_id: str | None = ..., at_ms: int | None = ...) -> None: ...

class LinkRequest(_Message):
    customer_id: str
    other_id: str
    evidence: str
    def __init__(self, *, customer_id: str | None = ..., other_id: str | None = ..., evidence: str | None = ...) -> None: ...

class LinkResponse(_Message):
    is_changed: bool
    person_id: str
    shared_orders: Sequence[str]
    remaining_path: Sequence[str]
    warnings: Sequence[str]
    def __init__(self, *, is_changed: bool | None = ..., person_id: str | None = ..., shared_orders: Sequence[str] | None = ..., remaining_path: Sequence[str] | None = ..., warnings: Sequence[str] | None = ...) -> None: ...

class GetPersonRequest(_Message):
    customer_id: str
    identifier: Identifier
    aggregate_type: str
    with_related: bool
    def __init__(self, *, customer_id: str | None = ..., identifier: Identifier | None = ..., aggregate_type: str | None = ..., with_related: bool | None = ...) -> None: ...

class GetPersonResponse(_Message):
    person_id: str
    customers: Sequence[PersonCustomer]
    links: Sequence[PersonLink]
    conflicts: Sequence[str]
    state: bytes
    state_version: int
    related_ids: Sequence[str]
    def __init__(self, *, person_id: str | None = ..., customers: Sequence[PersonCustomer] | None = ..., links: Sequence[PersonLink] | None = ..., conflicts: Sequence[str] | None = ..., state: bytes | None = ..., state_version: int | None = ..., related_ids: Sequence[str] | None = ...) -> None: ...

class GetPersonOverviewRequest(_Message):
    person: GetPersonRequest
    aggregate_types: Sequence[str]
    with_segments: bool
    order_limit: int
    def __init__(self, *, person: GetPersonRequest | None = ..., aggregate_types: Sequence[str] | None = ..., with_segments: bool | None = ..., order_limit: int | None = ...) -> None: ...

class GetPersonOverviewResponse(_Message):
    class OwnState(_Message):
        customer_id: str
        state: bytes
        def __init__(self, *, customer_id: str | None = ..., state: bytes | None = ...) -> None: ...
    class Aggregate(_Message):
        aggregate_type: str
        state: bytes
        customers: Sequence[GetPersonOverviewResponse.OwnState]
        def __init__(self, *, aggregate_type: str | None = ..., state: bytes | None = ..., customers: Sequence[GetPersonOverviewResponse.OwnState] | None = ...) -> None: ...
    person: GetPersonResponse
    aggregates: Sequence[GetPersonOverviewResponse.Aggregate]
    segments: Sequence[str]
    orders: ListOrdersResponse
    has_stale_definitions: bool
    stale_segments: Sequence[str]
    def __init__(self, *, person: GetPersonResponse | None = ..., aggregates: Sequence[GetPersonOverviewResponse.Aggregate] | None = ..., segments: Sequence[str] | None = ..., orders: ListOrdersResponse | None = ..., has_stale_definitions: bool | None = ..., stale_segments: Sequence[str] | None = ...) -> None: ...

class GetAccessReportRequest(_Message):
    customer_id: str
    def __init__(self, *, customer_id: str | None = ...) -> None: ...

class GetAccessReportResponse(_Message):
    html: str
    warnings: Sequence[str]
    def __init__(self, *, html: str | None = ..., warnings: Sequence[str] | None = ...) -> None: ...

class GetConsumerStatesRequest(_Message):
    customer_id: str
    def __init__(self, *, customer_id: str | None = ...) -> None: ...

class GetConsumerStatesResponse(_Message):
    class Timer(_Message):
        name: str
        data: bytes
        due_at_ms: int
        def __init__(self, *, name: str | None = ..., data: bytes | None = ..., due_at_ms: int | None = ...) -> None: ...
    class State(_Message):
        consumer: str
        aggregate_type: str
        state: bytes
        timers: Sequence[GetConsumerStatesResponse.Timer]
        def __init__(self, *, consumer: str | None = ..., aggregate_type: str | None = ..., state: bytes | None = ..., timers: Sequence[GetConsumerStatesResponse.Timer] | None = ...) -> None: ...
    states: Sequence[GetConsumerStatesResponse.State]
    def __init__(self, *, states: Sequence[GetConsumerStatesResponse.State] | None = ...) -> None: ...

class PersonCustomer(_Message):
    KIND_UNSPECIFIED: int
    KIND_ACCOUNT: int
    KIND_GUEST: int
    KIND_ANONYMOUS: int
    customer_id: str
    kind: int
    identifiers: Sequence[Identifier]
    state: bytes
    def __init__(self, *, customer_id: str | None = ..., kind: int | None = ..., identifiers: Sequence[Identifier] | None = ..., state: bytes | None = ...) -> None: ...

class PersonLink(_Message):
    customer_id: str
    other_id: str
    actor: str
    at_ms: int
    by: str
    evidence: str
    def __init__(self, *, customer_id: str | None = ..., other_id: str | None = ..., actor: str | None = ..., at_ms: int | None = ..., by: str | None = ..., evidence: str | None = ...) -> None: ...

class ChangeIdentifierRequest(_Message):
    ACTION_UNSPECIFIED: int
    ACTION_RELEASE: int
    ACTION_BLOCK: int
    ACTION_UNBLOCK: int
    action: int
    identifier: Identifier
    def __init__(self, *, action: int | None = ..., identifier: Identifier | None = ...) -> None: ...

class ChangeIdentifierResponse(_Message):
    released_from: str
    def __init__(self, *, released_from: str | None = ...) -> None: ...

class ListRefusalsRequest(_Message):
    def __init__(self) -> None: ...

class ListRefusalsResponse(_Message):
    refusals: Sequence[Refusal]
    def __init__(self, *, refusals: Sequence[Refusal] | None = ...) -> None: ...

class RemovePersonRequest(_Message):
    customer_id: str
    expected_customer_ids: Sequence[str]
    expected_identifiers: int
    email: str
    alone: bool
    def __init__(self, *, customer_id: str | None = ..., expected_customer_ids: Sequence[str] | None = ..., expected_identifiers: int | None = ..., email: str | None = ..., alone: bool | None = ...) -> None: ...

class RemovePersonResponse(_Message):
    customer_ids: Sequence[str]
    other_ids: Sequence[str]
    removed_streams: int
    removed_values: int
    left_out: Sequence[str]
    search_failure: str
    def __init__(self, *, customer_ids: Sequence[str] | None = ..., other_ids: Sequence[str] | None = ..., removed_streams: int | None = ..., removed_values: int | None = ..., left_out: Sequence[str] | None = ..., search_failure: str | None = ...) -> None: ...

class DefineSegmentRequest(_Message):
    name: str
    condition: str
    def __init__(self, *, name: str | None = ..., condition: str | None = ...) -> None: ...

class Segment(_Message):
    STATUS_UNSPECIFIED: int
    STATUS_BUILDING: int
    STATUS_LIVE: int
    STATUS_FAILED: int
    name: str
    version: int
    condition: str
    defined_at_ms: int
    status: int
    built_percent: int
    count: int
    as_of_ms: int
    problem: str
    warnings: Sequence[str]
    def __init__(self, *, name: str | None = ..., version: int | None = ..., condition: str | None = ..., defined_at_ms: int | None = ..., status: int | None = ..., built_percent: int | None = ..., count: int | None = ..., as_of_ms: int | None = ..., problem: str | None = ..., warnings: Sequence[str] | None = ...) -> None: ...

class SegmentName(_Message):
    name: str
    def __init__(self, *, name: str | None = ...) -> None: ...

class DeleteSegmentResponse(_Message):
    is_changed: bool
    def __init__(self, *, is_changed: bool | None = ...) -> None: ...

class ListSegmentsResponse(_Message):
    segments: Sequence[Segment]
    def __init__(self, *, segments: Sequence[Segment] | None = ...) -> None: ...

class ListSegmentMembersRequest(_Message):
    name: str
    limit: int
    page_token: str
    customer_id: str
    def __init__(self, *, name: str | None = ..., limit: int | None = ..., page_token: str | None = ..., customer_id: str | None = ...) -> None: ...

class ListSegmentMembersResponse(_Message):
    class Member(_Message):
        person_id: str
        customer_ids: Sequence[str]
        name: str
        email: str
        traits: str
        phone: str
        def __init__(self, *, person_id: str | None = ..., customer_ids: Sequence[str] | None = ..., name: str | None = ..., email: str | None = ..., traits: str | None = ..., phone: str | None = ...) -> None: ...
    members: Sequence[ListSegmentMembersResponse.Member]
    next_page_token: str
    def __init__(self, *, members: Sequence[ListSegmentMembersResponse.Member] | None = ..., next_page_token: str | None = ...) -> None: ...

class GetPersonSegmentsRequest(_Message):
    customer_id: str
    def __init__(self, *, customer_id: str | None = ...) -> None: ...

class GetPersonSegmentsResponse(_Message):
    names: Sequence[str]
    has_stale_definitions: bool
    stale_segments: Sequence[str]
    def __init__(self, *, names: Sequence[str] | None = ..., has_stale_definitions: bool | None = ..., stale_segments: Sequence[str] | None = ...) -> None: ...

class ExplainSegmentRequest(_Message):
    name: str
    customer_id: str
    def __init__(self, *, name: str | None = ..., customer_id: str | None = ...) -> None: ...

class ExplainSegmentResponse(_Message):
    class Event(_Message):
        customer_id: str
        aggregate_type: str
        revision: int
        type: str
        occurred_at_ms: int
        def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., revision: int | None = ..., type: str | None = ..., occurred_at_ms: int | None = ...) -> None: ...
    class Reason(_Message):
        kind: str
        text: str
        holds: bool
        value: str
        events: Sequence[ExplainSegmentResponse.Event]
        parts: Sequence[ExplainSegmentResponse.Reason]
        def __init__(self, *, kind: str | None = ..., text: str | None = ..., holds: bool | None = ..., value: str | None = ..., events: Sequence[ExplainSegmentResponse.Event] | None = ..., parts: Sequence[ExplainSegmentResponse.Reason] | None = ...) -> None: ...
    person_id: str
    reason: ExplainSegmentResponse.Reason
    def __init__(self, *, person_id: str | None = ..., reason: ExplainSegmentResponse.Reason | None = ...) -> None: ...

class PreviewSegmentRequest(_Message):
    condition: str
    def __init__(self, *, condition: str | None = ...) -> None: ...

class PreviewSegmentResponse(_Message):
    sampled: int
    matching: int
    customers: int
    estimate: int
    is_exact: bool
    failed: int
    warnings: Sequence[str]
    def __init__(self, *, sampled: int | None = ..., matching: int | None = ..., customers: int | None = ..., estimate: int | None = ..., is_exact: bool | None = ..., failed: int | None = ..., warnings: Sequence[str] | None = ...) -> None: ...

class ListPersonsRequest(_Message):
    SORT_UNSPECIFIED: int
    SORT_ID: int
    SORT_PAID: int
    SORT_ORDERED: int
    SORT_ORDERS: int
    SORT_LAST_ORDER: int
    SORT_NET_SALES: int
    segment: str
    sort: int
    descending: bool
    currency: str
    recount: bool
    partial: bool
    limit: int
    page_token: str
    def __init__(self, *, segment: str | None = ..., sort: int | None = ..., descending: bool | None = ..., currency: str | None = ..., recount: bool | None = ..., partial: bool | None = ..., limit: int | None = ..., page_token: str | None = ...) -> None: ...

class ListPersonsResponse(_Message):
    class Spend(_Message):
        currency: str
        ordered_minor: int
        paid_minor: int
        net_sales_minor: int
        def __init__(self, *, currency: str | None = ..., ordered_minor: int | None = ..., paid_minor: int | None = ..., net_sales_minor: int | None = ...) -> None: ...
    class Person(_Message):
        person_id: str
        customer_ids: Sequence[str]
        name: str
        email: str
        phone: str
        is_anonymous: bool
        is_unreadable: bool
        orders: int
        last_order_at_ms: int
        spend: Sequence[ListPersonsResponse.Spend]
        traits: str
        last_seen_at_ms: int
        def __init__(self, *, person_id: str | None = ..., customer_ids: Sequence[str] | None = ..., name: str | None = ..., email: str | None = ..., phone: str | None = ..., is_anonymous: bool | None = ..., is_unreadable: bool | None = ..., orders: int | None = ..., last_order_at_ms: int | None = ..., spend: Sequence[ListPersonsResponse.Spend] | None = ..., traits: str | None = ..., last_seen_at_ms: int | None = ...) -> None: ...
    persons: Sequence[ListPersonsResponse.Person]
    next_page_token: str
    count: int
    counted_at_ms: int
    counting_percent: int
    currencies: Sequence[str]
    currency: str
    def __init__(self, *, persons: Sequence[ListPersonsResponse.Person] | None = ..., next_page_token: str | None = ..., count: int | None = ..., counted_at_ms: int | None = ..., counting_percent: int | None = ..., currencies: Sequence[str] | None = ..., currency: str | None = ...) -> None: ...

class SearchRequest(_Message):
    text: str
    def __init__(self, *, text: str | None = ...) -> None: ...

class SearchResponse(_Message):
    class Match(_Message):
        customer_id: str
        aggregate_type: str
        index: str
        key: bytes
        def __init__(self, *, customer_id: str | None = ..., aggregate_type: str | None = ..., index: str | None = ..., key: bytes | None = ...) -> None: ...
    customers: Sequence[SearchResponse.Match]
    has_more: bool
    failures: Sequence[str]
    building: Sequence[str]
    build_progress: str
    def __init__(self, *, customers: Sequence[SearchResponse.Match] | None = ..., has_more: bool | None = ..., failures: Sequence[str] | None = ..., building: Sequence[str] | None = ..., build_progress: str | None = ...) -> None: ...

class ReportRequest(_Message):
    report: bytes
    def __init__(self, *, report: bytes | None = ...) -> None: ...

class ReportResponse(_Message):
    STATUS_UNSPECIFIED: int
    STATUS_STORED: int
    STATUS_UNCHANGED: int
    STATUS_SUPPRESSED: int
    status: int
    customer_id: str
    events: Sequence[ReportedEvent]
    warnings: Sequence[ReportWarning]
    def __init__(self, *, status: int | None = ..., customer_id: str | None = ..., events: Sequence[ReportedEvent] | None = ..., warnings: Sequence[ReportWarning] | None = ...) -> None: ...

class ReportedEvent(_Message):
    type: str
    data: bytes
    def __init__(self, *, type: str | None = ..., data: bytes | None = ...) -> None: ...

class ReportWarning(_Message):
    code: str
    message: str
    def __init__(self, *, code: str | None = ..., message: str | None = ...) -> None: ...

class ListOrdersRequest(_Message):
    customer_id: str
    identifier: Identifier
    limit: int
    page_token: str
    def __init__(self, *, customer_id: str | None = ..., identifier: Identifier | None = ..., limit: int | None = ..., page_token: str | None = ...) -> None: ...

class ListOrdersResponse(_Message):
    person_id: str
    orders: Sequence[Order]
    order_count: int
    net_sales: Sequence[NetSales]
    copies: Sequence[CopiedEvent]
    is_partial: bool
    next_page_token: str
    def __init__(self, *, person_id: str | None = ..., orders: Sequence[Order] | None = ..., order_count: int | None = ..., net_sales: Sequence[NetSales] | None = ..., copies: Sequence[CopiedEvent] | None = ..., is_partial: bool | None = ..., next_page_token: str | None = ...) -> None: ...

class Order(_Message):
    id: str
    shop: str
    customer_id: str
    placed_at_ms: int
    cancelled_at_ms: int
    currency: str
    total_minor: int
    cancelled_minor: int
    paid_minor: int
    refunded_minor: int
    net_sales_minor: int
    item_count: int
    sources: Sequence[str]
    is_doubtful: bool
    def __init__(self, *, id: str | None = ..., shop: str | None = ..., customer_id: str | None = ..., placed_at_ms: int | None = ..., cancelled_at_ms: int | None = ..., currency: str | None = ..., total_minor: int | None = ..., cancelled_minor: int | None = ..., paid_minor: int | None = ..., refunded_minor: int | None = ..., net_sales_minor: int | None = ..., item_count: int | None = ..., sources: Sequence[str] | None = ..., is_doubtful: bool | None = ...) -> None: ...

class NetSales(_Message):
    currency: str
    amount_minor: int
    def __init__(self, *, currency: str | None = ..., amount_minor: int | None = ...) -> None: ...

class CopiedEvent(_Message):
    customer_id: str
    revision: int
    def __init__(self, *, customer_id: str | None = ..., revision: int | None = ...) -> None: ...
