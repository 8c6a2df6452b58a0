import * as $protobuf from "protobufjs";
import Long = require("long");
/** Namespace ringfold. */
export namespace ringfold {

    /** Namespace internal. */
    namespace internal {

        /** Properties of a BackupStepRequest. */
        interface IBackupStepRequest {

            /** BackupStepRequest step */
            step?: (ringfold.internal.BackupStepRequest.Step|undefined);

            /** BackupStepRequest momentId */
            momentId?: (string|undefined);

            /** BackupStepRequest partitions */
            partitions?: (number[]|undefined);

            /** BackupStepRequest digestsOnly */
            digestsOnly?: (boolean|undefined);
        }

        /** Represents a BackupStepRequest. */
        class BackupStepRequest implements IBackupStepRequest {

            /**
             * Constructs a new BackupStepRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IBackupStepRequest);

            /** BackupStepRequest step. */
            public step: ringfold.internal.BackupStepRequest.Step;

            /** BackupStepRequest momentId. */
            public momentId: string;

            /** BackupStepRequest partitions. */
            public partitions: number[];

            /** BackupStepRequest digestsOnly. */
            public digestsOnly: boolean;

            /**
             * Encodes the specified BackupStepRequest message. Does not implicitly {@link ringfold.internal.BackupStepRequest.verify|verify} messages.
             * @param message BackupStepRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IBackupStepRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupStepRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupStepRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.BackupStepRequest;
        }

        namespace BackupStepRequest {

            /** Step enum. */
            enum Step {
                STEP_UNSPECIFIED = 0,
                STEP_HOLD = 1,
                STEP_OPEN = 2,
                STEP_RELEASE = 3,
                STEP_KEEP = 4,
                STEP_END = 5
            }
        }

        /** Properties of a MemberAddresses. */
        interface IMemberAddresses {

            /** MemberAddresses client */
            client?: (string|undefined);

            /** MemberAddresses control */
            control?: (string|undefined);

            /** MemberAddresses peer */
            peer?: (string|undefined);
        }

        /** Represents a MemberAddresses. */
        class MemberAddresses implements IMemberAddresses {

            /**
             * Constructs a new MemberAddresses.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IMemberAddresses);

            /** MemberAddresses client. */
            public client: string;

            /** MemberAddresses control. */
            public control: string;

            /** MemberAddresses peer. */
            public peer: string;

            /**
             * Encodes the specified MemberAddresses message. Does not implicitly {@link ringfold.internal.MemberAddresses.verify|verify} messages.
             * @param message MemberAddresses message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IMemberAddresses, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberAddresses message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MemberAddresses
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.MemberAddresses;
        }

        /** Properties of a MemberProfile. */
        interface IMemberProfile {

            /** MemberProfile nodeId */
            nodeId?: (string|undefined);

            /** MemberProfile addresses */
            addresses?: (ringfold.internal.IMemberAddresses|undefined);

            /** MemberProfile zone */
            zone?: (string|undefined);

            /** MemberProfile featureLevelMax */
            featureLevelMax?: (number|undefined);
        }

        /** Represents a MemberProfile. */
        class MemberProfile implements IMemberProfile {

            /**
             * Constructs a new MemberProfile.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IMemberProfile);

            /** MemberProfile nodeId. */
            public nodeId: string;

            /** MemberProfile addresses. */
            public addresses: ringfold.internal.MemberAddresses;

            /** MemberProfile zone. */
            public zone: string;

            /** MemberProfile featureLevelMax. */
            public featureLevelMax: number;

            /**
             * Encodes the specified MemberProfile message. Does not implicitly {@link ringfold.internal.MemberProfile.verify|verify} messages.
             * @param message MemberProfile message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IMemberProfile, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberProfile message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MemberProfile
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.MemberProfile;
        }

        /** MemberStatus enum. */
        enum MemberStatus {
            MEMBER_STATUS_UNSPECIFIED = 0,
            MEMBER_STATUS_ACTIVE = 1,
            MEMBER_STATUS_DRAINING = 2,
            MEMBER_STATUS_DEAD = 3,
            MEMBER_STATUS_REMOVED = 4
        }

        /** Properties of a ClusterRecordRow. */
        interface IClusterRecordRow {

            /** ClusterRecordRow clusterId */
            clusterId?: (string|undefined);

            /** ClusterRecordRow index */
            index?: (number|undefined);

            /** ClusterRecordRow featureLevel */
            featureLevel?: (number|undefined);

            /** ClusterRecordRow replicationFactor */
            replicationFactor?: (number|undefined);

            /** ClusterRecordRow partitionStarts */
            partitionStarts?: (number[]|undefined);

            /** ClusterRecordRow members */
            members?: (ringfold.internal.ClusterRecordRow.IMember[]|undefined);

            /** ClusterRecordRow partitionEnds */
            partitionEnds?: (number[]|undefined);

            /** ClusterRecordRow splits */
            splits?: (ringfold.internal.IPartitionSplit[]|undefined);

            /** ClusterRecordRow moves */
            moves?: (ringfold.internal.IReplicaMove[]|undefined);

            /** ClusterRecordRow foundedPartitionCount */
            foundedPartitionCount?: (number|undefined);

            /** ClusterRecordRow accounts */
            accounts?: (ringfold.v1.IAccount[]|undefined);

            /** ClusterRecordRow lastBackup */
            lastBackup?: (ringfold.v1.IRecordedBackup|undefined);

            /** ClusterRecordRow origins */
            origins?: (ringfold.internal.IOrigin[]|undefined);

            /** ClusterRecordRow restore */
            restore?: (ringfold.internal.IFinishedRestore|undefined);
        }

        /** Represents a ClusterRecordRow. */
        class ClusterRecordRow implements IClusterRecordRow {

            /**
             * Constructs a new ClusterRecordRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IClusterRecordRow);

            /** ClusterRecordRow clusterId. */
            public clusterId: string;

            /** ClusterRecordRow index. */
            public index: number;

            /** ClusterRecordRow featureLevel. */
            public featureLevel: number;

            /** ClusterRecordRow replicationFactor. */
            public replicationFactor: number;

            /** ClusterRecordRow partitionStarts. */
            public partitionStarts: number[];

            /** ClusterRecordRow members. */
            public members: ringfold.internal.ClusterRecordRow.Member[];

            /** ClusterRecordRow partitionEnds. */
            public partitionEnds: number[];

            /** ClusterRecordRow splits. */
            public splits: ringfold.internal.PartitionSplit[];

            /** ClusterRecordRow moves. */
            public moves: ringfold.internal.ReplicaMove[];

            /** ClusterRecordRow foundedPartitionCount. */
            public foundedPartitionCount: number;

            /** ClusterRecordRow accounts. */
            public accounts: ringfold.v1.Account[];

            /** ClusterRecordRow lastBackup. */
            public lastBackup: ringfold.v1.RecordedBackup;

            /** ClusterRecordRow origins. */
            public origins: ringfold.internal.Origin[];

            /** ClusterRecordRow restore. */
            public restore: ringfold.internal.FinishedRestore;

            /**
             * Encodes the specified ClusterRecordRow message. Does not implicitly {@link ringfold.internal.ClusterRecordRow.verify|verify} messages.
             * @param message ClusterRecordRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IClusterRecordRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterRecordRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterRecordRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterRecordRow;
        }

        namespace ClusterRecordRow {

            /** Properties of a Member. */
            interface IMember {

                /** Member profile */
                profile?: (ringfold.internal.IMemberProfile|undefined);

                /** Member status */
                status?: (ringfold.internal.MemberStatus|undefined);

                /** Member joinedAtIndex */
                joinedAtIndex?: (number|undefined);
            }

            /** Represents a Member. */
            class Member implements IMember {

                /**
                 * Constructs a new Member.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ClusterRecordRow.IMember);

                /** Member profile. */
                public profile: ringfold.internal.MemberProfile;

                /** Member status. */
                public status: ringfold.internal.MemberStatus;

                /** Member joinedAtIndex. */
                public joinedAtIndex: number;

                /**
                 * Encodes the specified Member message. Does not implicitly {@link ringfold.internal.ClusterRecordRow.Member.verify|verify} messages.
                 * @param message Member message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ClusterRecordRow.IMember, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Member message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Member
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterRecordRow.Member;
            }
        }

        /** Properties of an Origin. */
        interface IOrigin {

            /** Origin clusterId */
            clusterId?: (string|undefined);

            /** Origin foundedPartitionCount */
            foundedPartitionCount?: (number|undefined);

            /** Origin indexBase */
            indexBase?: (number|undefined);

            /** Origin takenAtMs */
            takenAtMs?: (number|undefined);

            /** Origin untilMs */
            untilMs?: (number|null|undefined);

            /** Origin parts */
            parts?: (ringfold.internal.Origin.IPart[]|undefined);

            /** Origin restoredAtMs */
            restoredAtMs?: (number|undefined);
        }

        /** Represents an Origin. */
        class Origin implements IOrigin {

            /**
             * Constructs a new Origin.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IOrigin);

            /** Origin clusterId. */
            public clusterId: string;

            /** Origin foundedPartitionCount. */
            public foundedPartitionCount: number;

            /** Origin indexBase. */
            public indexBase: number;

            /** Origin takenAtMs. */
            public takenAtMs: number;

            /** Origin untilMs. */
            public untilMs: (number|null);

            /** Origin parts. */
            public parts: ringfold.internal.Origin.Part[];

            /** Origin restoredAtMs. */
            public restoredAtMs: number;

            /**
             * Encodes the specified Origin message. Does not implicitly {@link ringfold.internal.Origin.verify|verify} messages.
             * @param message Origin message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IOrigin, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Origin message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Origin
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Origin;
        }

        namespace Origin {

            /** Properties of a Mark. */
            interface IMark {

                /** Mark firstIndex */
                firstIndex?: (number|undefined);

                /** Mark mark */
                mark?: (number|undefined);
            }

            /** Represents a Mark. */
            class Mark implements IMark {

                /**
                 * Constructs a new Mark.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.Origin.IMark);

                /** Mark firstIndex. */
                public firstIndex: number;

                /** Mark mark. */
                public mark: number;

                /**
                 * Encodes the specified Mark message. Does not implicitly {@link ringfold.internal.Origin.Mark.verify|verify} messages.
                 * @param message Mark message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.Origin.IMark, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Mark message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Mark
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Origin.Mark;
            }

            /** Properties of a Part. */
            interface IPart {

                /** Part partition */
                partition?: (number|undefined);

                /** Part start */
                start?: (number|undefined);

                /** Part end */
                end?: (number|undefined);

                /** Part index */
                index?: (number|undefined);

                /** Part restoredAtIndex */
                restoredAtIndex?: (number|undefined);

                /** Part marks */
                marks?: (ringfold.internal.Origin.IMark[]|undefined);
            }

            /** Represents a Part. */
            class Part implements IPart {

                /**
                 * Constructs a new Part.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.Origin.IPart);

                /** Part partition. */
                public partition: number;

                /** Part start. */
                public start: number;

                /** Part end. */
                public end: number;

                /** Part index. */
                public index: number;

                /** Part restoredAtIndex. */
                public restoredAtIndex: number;

                /** Part marks. */
                public marks: ringfold.internal.Origin.Mark[];

                /**
                 * Encodes the specified Part message. Does not implicitly {@link ringfold.internal.Origin.Part.verify|verify} messages.
                 * @param message Part message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.Origin.IPart, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Part message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Part
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Origin.Part;
            }
        }

        /** Properties of a PartitionSplit. */
        interface IPartitionSplit {

            /** PartitionSplit partition */
            partition?: (number|undefined);

            /** PartitionSplit child */
            child?: (number|undefined);

            /** PartitionSplit atHash */
            atHash?: (number|undefined);
        }

        /** Represents a PartitionSplit. */
        class PartitionSplit implements IPartitionSplit {

            /**
             * Constructs a new PartitionSplit.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IPartitionSplit);

            /** PartitionSplit partition. */
            public partition: number;

            /** PartitionSplit child. */
            public child: number;

            /** PartitionSplit atHash. */
            public atHash: number;

            /**
             * Encodes the specified PartitionSplit message. Does not implicitly {@link ringfold.internal.PartitionSplit.verify|verify} messages.
             * @param message PartitionSplit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IPartitionSplit, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PartitionSplit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PartitionSplit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.PartitionSplit;
        }

        /** Properties of a ReplicaMove. */
        interface IReplicaMove {

            /** ReplicaMove partition */
            partition?: (number|undefined);

            /** ReplicaMove fromNodeId */
            fromNodeId?: (string|undefined);

            /** ReplicaMove toNodeId */
            toNodeId?: (string|undefined);
        }

        /** Represents a ReplicaMove. */
        class ReplicaMove implements IReplicaMove {

            /**
             * Constructs a new ReplicaMove.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IReplicaMove);

            /** ReplicaMove partition. */
            public partition: number;

            /** ReplicaMove fromNodeId. */
            public fromNodeId: string;

            /** ReplicaMove toNodeId. */
            public toNodeId: string;

            /**
             * Encodes the specified ReplicaMove message. Does not implicitly {@link ringfold.internal.ReplicaMove.verify|verify} messages.
             * @param message ReplicaMove message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IReplicaMove, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicaMove message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReplicaMove
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ReplicaMove;
        }

        /** Properties of a ClusterCommand. */
        interface IClusterCommand {

            /** ClusterCommand found */
            found?: (ringfold.internal.ClusterCommand.IFound|null|undefined);

            /** ClusterCommand join */
            join?: (ringfold.internal.IMemberProfile|null|undefined);

            /** ClusterCommand updateMember */
            updateMember?: (ringfold.internal.IMemberProfile|null|undefined);

            /** ClusterCommand drain */
            drain?: (string|null|undefined);

            /** ClusterCommand undrain */
            undrain?: (string|null|undefined);

            /** ClusterCommand markDead */
            markDead?: (string|null|undefined);

            /** ClusterCommand markAlive */
            markAlive?: (string|null|undefined);

            /** ClusterCommand remove */
            remove?: (string|null|undefined);

            /** ClusterCommand setReplicationFactor */
            setReplicationFactor?: (number|null|undefined);

            /** ClusterCommand raiseFeatureLevel */
            raiseFeatureLevel?: (number|null|undefined);

            /** ClusterCommand beginSplit */
            beginSplit?: (ringfold.internal.IPartitionSplit|null|undefined);

            /** ClusterCommand finishSplit */
            finishSplit?: (number|null|undefined);

            /** ClusterCommand moveReplica */
            moveReplica?: (ringfold.internal.IReplicaMove|null|undefined);

            /** ClusterCommand changeAccess */
            changeAccess?: (ringfold.internal.ClusterCommand.IChangeAccess|null|undefined);

            /** ClusterCommand recordBackup */
            recordBackup?: (ringfold.v1.IRecordedBackup|null|undefined);

            /** ClusterCommand finishRestore */
            finishRestore?: (ringfold.internal.ClusterCommand.IFinishRestore|null|undefined);
        }

        /** Represents a ClusterCommand. */
        class ClusterCommand implements IClusterCommand {

            /**
             * Constructs a new ClusterCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IClusterCommand);

            /** ClusterCommand found. */
            public found: (ringfold.internal.ClusterCommand.Found|null);

            /** ClusterCommand join. */
            public join: (ringfold.internal.MemberProfile|null);

            /** ClusterCommand updateMember. */
            public updateMember: (ringfold.internal.MemberProfile|null);

            /** ClusterCommand drain. */
            public drain: (string|null);

            /** ClusterCommand undrain. */
            public undrain: (string|null);

            /** ClusterCommand markDead. */
            public markDead: (string|null);

            /** ClusterCommand markAlive. */
            public markAlive: (string|null);

            /** ClusterCommand remove. */
            public remove: (string|null);

            /** ClusterCommand setReplicationFactor. */
            public setReplicationFactor: (number|null);

            /** ClusterCommand raiseFeatureLevel. */
            public raiseFeatureLevel: (number|null);

            /** ClusterCommand beginSplit. */
            public beginSplit: (ringfold.internal.PartitionSplit|null);

            /** ClusterCommand finishSplit. */
            public finishSplit: (number|null);

            /** ClusterCommand moveReplica. */
            public moveReplica: (ringfold.internal.ReplicaMove|null);

            /** ClusterCommand changeAccess. */
            public changeAccess: (ringfold.internal.ClusterCommand.ChangeAccess|null);

            /** ClusterCommand recordBackup. */
            public recordBackup: (ringfold.v1.RecordedBackup|null);

            /** ClusterCommand finishRestore. */
            public finishRestore: (ringfold.internal.ClusterCommand.FinishRestore|null);

            /** ClusterCommand kind. */
            public kind?: ("found"|"join"|"updateMember"|"drain"|"undrain"|"markDead"|"markAlive"|"remove"|"setReplicationFactor"|"raiseFeatureLevel"|"beginSplit"|"finishSplit"|"moveReplica"|"changeAccess"|"recordBackup"|"finishRestore");

            /**
             * Encodes the specified ClusterCommand message. Does not implicitly {@link ringfold.internal.ClusterCommand.verify|verify} messages.
             * @param message ClusterCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IClusterCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterCommand;
        }

        namespace ClusterCommand {

            /** Properties of a Found. */
            interface IFound {

                /** Found clusterId */
                clusterId?: (string|undefined);

                /** Found partitionCount */
                partitionCount?: (number|undefined);

                /** Found replicationFactor */
                replicationFactor?: (number|undefined);

                /** Found featureLevel */
                featureLevel?: (number|undefined);

                /** Found member */
                member?: (ringfold.internal.IMemberProfile|undefined);
            }

            /** Represents a Found. */
            class Found implements IFound {

                /**
                 * Constructs a new Found.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ClusterCommand.IFound);

                /** Found clusterId. */
                public clusterId: string;

                /** Found partitionCount. */
                public partitionCount: number;

                /** Found replicationFactor. */
                public replicationFactor: number;

                /** Found featureLevel. */
                public featureLevel: number;

                /** Found member. */
                public member: ringfold.internal.MemberProfile;

                /**
                 * Encodes the specified Found message. Does not implicitly {@link ringfold.internal.ClusterCommand.Found.verify|verify} messages.
                 * @param message Found message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ClusterCommand.IFound, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Found message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Found
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterCommand.Found;
            }

            /** Properties of a ChangeAccess. */
            interface IChangeAccess {

                /** ChangeAccess change */
                change?: (ringfold.v1.IChangeAccessRequest|undefined);

                /** ChangeAccess by */
                by?: (string|undefined);

                /** ChangeAccess atMs */
                atMs?: (number|undefined);
            }

            /** Represents a ChangeAccess. */
            class ChangeAccess implements IChangeAccess {

                /**
                 * Constructs a new ChangeAccess.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ClusterCommand.IChangeAccess);

                /** ChangeAccess change. */
                public change: ringfold.v1.ChangeAccessRequest;

                /** ChangeAccess by. */
                public by: string;

                /** ChangeAccess atMs. */
                public atMs: number;

                /**
                 * Encodes the specified ChangeAccess message. Does not implicitly {@link ringfold.internal.ClusterCommand.ChangeAccess.verify|verify} messages.
                 * @param message ChangeAccess message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ClusterCommand.IChangeAccess, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeAccess message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ChangeAccess
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterCommand.ChangeAccess;
            }

            /** Properties of a FinishRestore. */
            interface IFinishRestore {

                /** FinishRestore restoreId */
                restoreId?: (string|undefined);

                /** FinishRestore atMs */
                atMs?: (number|undefined);

                /** FinishRestore accounts */
                accounts?: (ringfold.v1.IAccount[]|undefined);

                /** FinishRestore origins */
                origins?: (ringfold.internal.IOrigin[]|undefined);
            }

            /** Represents a FinishRestore. */
            class FinishRestore implements IFinishRestore {

                /**
                 * Constructs a new FinishRestore.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ClusterCommand.IFinishRestore);

                /** FinishRestore restoreId. */
                public restoreId: string;

                /** FinishRestore atMs. */
                public atMs: number;

                /** FinishRestore accounts. */
                public accounts: ringfold.v1.Account[];

                /** FinishRestore origins. */
                public origins: ringfold.internal.Origin[];

                /**
                 * Encodes the specified FinishRestore message. Does not implicitly {@link ringfold.internal.ClusterCommand.FinishRestore.verify|verify} messages.
                 * @param message FinishRestore message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ClusterCommand.IFinishRestore, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FinishRestore message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns FinishRestore
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterCommand.FinishRestore;
            }
        }

        /** Properties of a RestoreStep. */
        interface IRestoreStep {

            /** RestoreStep restoreId */
            restoreId?: (string|undefined);

            /** RestoreStep hash */
            hash?: (number|undefined);

            /** RestoreStep check */
            check?: (ringfold.internal.RestoreStep.ICheck|null|undefined);

            /** RestoreStep begin */
            begin?: (ringfold.internal.RestoreStep.IBegin|null|undefined);

            /** RestoreStep rows */
            rows?: (ringfold.internal.RestoreStep.IRows|null|undefined);

            /** RestoreStep keepers */
            keepers?: (Uint8Array|null|undefined);

            /** RestoreStep finish */
            finish?: (ringfold.internal.RestoreStep.IFinish|null|undefined);

            /** RestoreStep partition */
            partition?: (ringfold.internal.RestoreStep.IPartition|null|undefined);

            /** RestoreStep beginPartition */
            beginPartition?: (ringfold.internal.RestoreStep.IBegin|null|undefined);
        }

        /** Represents a RestoreStep. */
        class RestoreStep implements IRestoreStep {

            /**
             * Constructs a new RestoreStep.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRestoreStep);

            /** RestoreStep restoreId. */
            public restoreId: string;

            /** RestoreStep hash. */
            public hash: number;

            /** RestoreStep check. */
            public check: (ringfold.internal.RestoreStep.Check|null);

            /** RestoreStep begin. */
            public begin: (ringfold.internal.RestoreStep.Begin|null);

            /** RestoreStep rows. */
            public rows: (ringfold.internal.RestoreStep.Rows|null);

            /** RestoreStep keepers. */
            public keepers: (Uint8Array|null);

            /** RestoreStep finish. */
            public finish: (ringfold.internal.RestoreStep.Finish|null);

            /** RestoreStep partition. */
            public partition: (ringfold.internal.RestoreStep.Partition|null);

            /** RestoreStep beginPartition. */
            public beginPartition: (ringfold.internal.RestoreStep.Begin|null);

            /** RestoreStep kind. */
            public kind?: ("check"|"begin"|"rows"|"keepers"|"finish"|"partition"|"beginPartition");

            /**
             * Encodes the specified RestoreStep message. Does not implicitly {@link ringfold.internal.RestoreStep.verify|verify} messages.
             * @param message RestoreStep message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRestoreStep, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreStep message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreStep
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep;
        }

        namespace RestoreStep {

            /** Properties of a Check. */
            interface ICheck {

                /** Check cutVersions */
                cutVersions?: (ringfold.internal.RestoreStep.Check.ICutVersion[]|undefined);
            }

            /** Represents a Check. */
            class Check implements ICheck {

                /**
                 * Constructs a new Check.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreStep.ICheck);

                /** Check cutVersions. */
                public cutVersions: ringfold.internal.RestoreStep.Check.CutVersion[];

                /**
                 * Encodes the specified Check message. Does not implicitly {@link ringfold.internal.RestoreStep.Check.verify|verify} messages.
                 * @param message Check message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreStep.ICheck, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Check message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Check
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Check;
            }

            namespace Check {

                /** Properties of a CutVersion. */
                interface ICutVersion {

                    /** CutVersion aggregateType */
                    aggregateType?: (string|undefined);

                    /** CutVersion stateVersion */
                    stateVersion?: (number|undefined);
                }

                /** Represents a CutVersion. */
                class CutVersion implements ICutVersion {

                    /**
                     * Constructs a new CutVersion.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ringfold.internal.RestoreStep.Check.ICutVersion);

                    /** CutVersion aggregateType. */
                    public aggregateType: string;

                    /** CutVersion stateVersion. */
                    public stateVersion: number;

                    /**
                     * Encodes the specified CutVersion message. Does not implicitly {@link ringfold.internal.RestoreStep.Check.CutVersion.verify|verify} messages.
                     * @param message CutVersion message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: ringfold.internal.RestoreStep.Check.ICutVersion, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a CutVersion message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns CutVersion
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Check.CutVersion;
                }
            }

            /** Properties of a Begin. */
            interface IBegin {

                /** Begin indexBase */
                indexBase?: (number|undefined);

                /** Begin versionsUntil */
                versionsUntil?: (number|undefined);
            }

            /** Represents a Begin. */
            class Begin implements IBegin {

                /**
                 * Constructs a new Begin.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreStep.IBegin);

                /** Begin indexBase. */
                public indexBase: number;

                /** Begin versionsUntil. */
                public versionsUntil: number;

                /**
                 * Encodes the specified Begin message. Does not implicitly {@link ringfold.internal.RestoreStep.Begin.verify|verify} messages.
                 * @param message Begin message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreStep.IBegin, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Begin message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Begin
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Begin;
            }

            /** Properties of a Rows. */
            interface IRows {

                /** Rows rows */
                rows?: (Uint8Array|undefined);

                /** Rows sourceIndexBase */
                sourceIndexBase?: (number|undefined);
            }

            /** Represents a Rows. */
            class Rows implements IRows {

                /**
                 * Constructs a new Rows.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreStep.IRows);

                /** Rows rows. */
                public rows: Uint8Array;

                /** Rows sourceIndexBase. */
                public sourceIndexBase: number;

                /**
                 * Encodes the specified Rows message. Does not implicitly {@link ringfold.internal.RestoreStep.Rows.verify|verify} messages.
                 * @param message Rows message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreStep.IRows, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rows message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rows
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Rows;
            }

            /** Properties of a Finish. */
            interface IFinish {

                /** Finish accounts */
                accounts?: (ringfold.v1.IAccount[]|undefined);

                /** Finish origins */
                origins?: (Uint8Array[]|undefined);
            }

            /** Represents a Finish. */
            class Finish implements IFinish {

                /**
                 * Constructs a new Finish.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreStep.IFinish);

                /** Finish accounts. */
                public accounts: ringfold.v1.Account[];

                /** Finish origins. */
                public origins: Uint8Array[];

                /**
                 * Encodes the specified Finish message. Does not implicitly {@link ringfold.internal.RestoreStep.Finish.verify|verify} messages.
                 * @param message Finish message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreStep.IFinish, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Finish message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Finish
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Finish;
            }

            /** Properties of a Partition. */
            interface IPartition {

                /** Partition action */
                action?: (ringfold.internal.RestoreStep.Partition.Action|undefined);
            }

            /** Represents a Partition. */
            class Partition implements IPartition {

                /**
                 * Constructs a new Partition.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreStep.IPartition);

                /** Partition action. */
                public action: ringfold.internal.RestoreStep.Partition.Action;

                /**
                 * Encodes the specified Partition message. Does not implicitly {@link ringfold.internal.RestoreStep.Partition.verify|verify} messages.
                 * @param message Partition message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreStep.IPartition, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Partition message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Partition
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreStep.Partition;
            }

            namespace Partition {

                /** Action enum. */
                enum Action {
                    ACTION_INSPECT = 0,
                    ACTION_RESERVE = 1,
                    ACTION_RELEASE = 2,
                    ACTION_OPEN = 3
                }
            }
        }

        /** Properties of a RestoreAnswer. */
        interface IRestoreAnswer {

            /** RestoreAnswer partitions */
            partitions?: (ringfold.internal.RestoreAnswer.IPartition[]|undefined);

            /** RestoreAnswer model */
            model?: (ringfold.v1.IAggregateModel[]|undefined);

            /** RestoreAnswer finished */
            finished?: (ringfold.internal.IFinishedRestore|undefined);

            /** RestoreAnswer views */
            views?: (Uint8Array|undefined);
        }

        /** Represents a RestoreAnswer. */
        class RestoreAnswer implements IRestoreAnswer {

            /**
             * Constructs a new RestoreAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRestoreAnswer);

            /** RestoreAnswer partitions. */
            public partitions: ringfold.internal.RestoreAnswer.Partition[];

            /** RestoreAnswer model. */
            public model: ringfold.v1.AggregateModel[];

            /** RestoreAnswer finished. */
            public finished: ringfold.internal.FinishedRestore;

            /** RestoreAnswer views. */
            public views: Uint8Array;

            /**
             * Encodes the specified RestoreAnswer message. Does not implicitly {@link ringfold.internal.RestoreAnswer.verify|verify} messages.
             * @param message RestoreAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRestoreAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreAnswer;
        }

        namespace RestoreAnswer {

            /** Properties of a Partition. */
            interface IPartition {

                /** Partition start */
                start?: (number|undefined);

                /** Partition end */
                end?: (number|undefined);

                /** Partition restoredAtIndex */
                restoredAtIndex?: (number|undefined);
            }

            /** Represents a Partition. */
            class Partition implements IPartition {

                /**
                 * Constructs a new Partition.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreAnswer.IPartition);

                /** Partition start. */
                public start: number;

                /** Partition end. */
                public end: number;

                /** Partition restoredAtIndex. */
                public restoredAtIndex: number;

                /**
                 * Encodes the specified Partition message. Does not implicitly {@link ringfold.internal.RestoreAnswer.Partition.verify|verify} messages.
                 * @param message Partition message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreAnswer.IPartition, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Partition message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Partition
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreAnswer.Partition;
            }
        }

        /** Properties of a FinishedRestore. */
        interface IFinishedRestore {

            /** FinishedRestore restoreId */
            restoreId?: (string|undefined);

            /** FinishedRestore atMs */
            atMs?: (number|undefined);

            /** FinishedRestore hasTakenAccounts */
            hasTakenAccounts?: (boolean|undefined);
        }

        /** Represents a FinishedRestore. */
        class FinishedRestore implements IFinishedRestore {

            /**
             * Constructs a new FinishedRestore.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IFinishedRestore);

            /** FinishedRestore restoreId. */
            public restoreId: string;

            /** FinishedRestore atMs. */
            public atMs: number;

            /** FinishedRestore hasTakenAccounts. */
            public hasTakenAccounts: boolean;

            /**
             * Encodes the specified FinishedRestore message. Does not implicitly {@link ringfold.internal.FinishedRestore.verify|verify} messages.
             * @param message FinishedRestore message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IFinishedRestore, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FinishedRestore message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FinishedRestore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.FinishedRestore;
        }

        /** RestorePhase enum. */
        enum RestorePhase {
            RESTORE_PHASE_OPEN = 0,
            RESTORE_PHASE_RESERVED = 1,
            RESTORE_PHASE_FILLING = 2
        }

        /** Properties of a RestorationRow. */
        interface IRestorationRow {

            /** RestorationRow restoreId */
            restoreId?: (string|undefined);

            /** RestorationRow phase */
            phase?: (ringfold.internal.RestorePhase|undefined);

            /** RestorationRow restoredAtIndex */
            restoredAtIndex?: (number|undefined);

            /** RestorationRow indexBase */
            indexBase?: (number|undefined);
        }

        /** Represents a RestorationRow. */
        class RestorationRow implements IRestorationRow {

            /**
             * Constructs a new RestorationRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRestorationRow);

            /** RestorationRow restoreId. */
            public restoreId: string;

            /** RestorationRow phase. */
            public phase: ringfold.internal.RestorePhase;

            /** RestorationRow restoredAtIndex. */
            public restoredAtIndex: number;

            /** RestorationRow indexBase. */
            public indexBase: number;

            /**
             * Encodes the specified RestorationRow message. Does not implicitly {@link ringfold.internal.RestorationRow.verify|verify} messages.
             * @param message RestorationRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRestorationRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestorationRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestorationRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestorationRow;
        }

        /** Properties of an EncodedExchangeRequest. */
        interface IEncodedExchangeRequest {

            /** EncodedExchangeRequest calls */
            calls?: (ringfold.internal.IEncodedExchangeCall[]|undefined);

            /** EncodedExchangeRequest cancelled */
            cancelled?: (number[]|undefined);
        }

        /** Represents an EncodedExchangeRequest. */
        class EncodedExchangeRequest implements IEncodedExchangeRequest {

            /**
             * Constructs a new EncodedExchangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IEncodedExchangeRequest);

            /** EncodedExchangeRequest calls. */
            public calls: ringfold.internal.EncodedExchangeCall[];

            /** EncodedExchangeRequest cancelled. */
            public cancelled: number[];

            /**
             * Encodes the specified EncodedExchangeRequest message. Does not implicitly {@link ringfold.internal.EncodedExchangeRequest.verify|verify} messages.
             * @param message EncodedExchangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IEncodedExchangeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EncodedExchangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EncodedExchangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.EncodedExchangeRequest;
        }

        /** Properties of an EncodedExchangeCall. */
        interface IEncodedExchangeCall {

            /** EncodedExchangeCall id */
            id?: (number|undefined);

            /** EncodedExchangeCall deadlineMs */
            deadlineMs?: (number|undefined);

            /** EncodedExchangeCall get */
            get?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall append */
            append?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall remove */
            remove?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall passOn */
            passOn?: (boolean|undefined);

            /** EncodedExchangeCall watch */
            watch?: (number|undefined);

            /** EncodedExchangeCall confirm */
            confirm?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall write */
            write?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall getValues */
            getValues?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall find */
            find?: (Uint8Array|null|undefined);

            /** EncodedExchangeCall readProjection */
            readProjection?: (Uint8Array|null|undefined);
        }

        /** Represents an EncodedExchangeCall. */
        class EncodedExchangeCall implements IEncodedExchangeCall {

            /**
             * Constructs a new EncodedExchangeCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IEncodedExchangeCall);

            /** EncodedExchangeCall id. */
            public id: number;

            /** EncodedExchangeCall deadlineMs. */
            public deadlineMs: number;

            /** EncodedExchangeCall get. */
            public get: (Uint8Array|null);

            /** EncodedExchangeCall append. */
            public append: (Uint8Array|null);

            /** EncodedExchangeCall remove. */
            public remove: (Uint8Array|null);

            /** EncodedExchangeCall passOn. */
            public passOn: boolean;

            /** EncodedExchangeCall watch. */
            public watch: number;

            /** EncodedExchangeCall confirm. */
            public confirm: (Uint8Array|null);

            /** EncodedExchangeCall write. */
            public write: (Uint8Array|null);

            /** EncodedExchangeCall getValues. */
            public getValues: (Uint8Array|null);

            /** EncodedExchangeCall find. */
            public find: (Uint8Array|null);

            /** EncodedExchangeCall readProjection. */
            public readProjection: (Uint8Array|null);

            /**
             * Encodes the specified EncodedExchangeCall message. Does not implicitly {@link ringfold.internal.EncodedExchangeCall.verify|verify} messages.
             * @param message EncodedExchangeCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IEncodedExchangeCall, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EncodedExchangeCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EncodedExchangeCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.EncodedExchangeCall;
        }

        /** Properties of a KeepersChunk. */
        interface IKeepersChunk {

            /** KeepersChunk keepers */
            keepers?: (ringfold.internal.KeepersChunk.IKeeper[]|undefined);

            /** KeepersChunk keeperId */
            keeperId?: (string|undefined);

            /** KeepersChunk customers */
            customers?: (ringfold.internal.KeepersChunk.ICustomerKeys[]|undefined);

            /** KeepersChunk totals */
            totals?: (ringfold.internal.KeepersChunk.ITotal[]|undefined);

            /** KeepersChunk totalsBefore */
            totalsBefore?: (number|undefined);

            /** KeepersChunk asOfIndex */
            asOfIndex?: (number|undefined);
        }

        /** Represents a KeepersChunk. */
        class KeepersChunk implements IKeepersChunk {

            /**
             * Constructs a new KeepersChunk.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IKeepersChunk);

            /** KeepersChunk keepers. */
            public keepers: ringfold.internal.KeepersChunk.Keeper[];

            /** KeepersChunk keeperId. */
            public keeperId: string;

            /** KeepersChunk customers. */
            public customers: ringfold.internal.KeepersChunk.CustomerKeys[];

            /** KeepersChunk totals. */
            public totals: ringfold.internal.KeepersChunk.Total[];

            /** KeepersChunk totalsBefore. */
            public totalsBefore: number;

            /** KeepersChunk asOfIndex. */
            public asOfIndex: number;

            /**
             * Encodes the specified KeepersChunk message. Does not implicitly {@link ringfold.internal.KeepersChunk.verify|verify} messages.
             * @param message KeepersChunk message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IKeepersChunk, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepersChunk message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepersChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersChunk;
        }

        namespace KeepersChunk {

            /** Properties of a Keeper. */
            interface IKeeper {

                /** Keeper id */
                id?: (string|undefined);

                /** Keeper aggregateType */
                aggregateType?: (string|undefined);

                /** Keeper isByCustomer */
                isByCustomer?: (boolean|undefined);

                /** Keeper fingerprint */
                fingerprint?: (string|undefined);

                /** Keeper cursor */
                cursor?: (Uint8Array|undefined);

                /** Keeper hasRows */
                hasRows?: (boolean|undefined);
            }

            /** Represents a Keeper. */
            class Keeper implements IKeeper {

                /**
                 * Constructs a new Keeper.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.KeepersChunk.IKeeper);

                /** Keeper id. */
                public id: string;

                /** Keeper aggregateType. */
                public aggregateType: string;

                /** Keeper isByCustomer. */
                public isByCustomer: boolean;

                /** Keeper fingerprint. */
                public fingerprint: string;

                /** Keeper cursor. */
                public cursor: Uint8Array;

                /** Keeper hasRows. */
                public hasRows: boolean;

                /**
                 * Encodes the specified Keeper message. Does not implicitly {@link ringfold.internal.KeepersChunk.Keeper.verify|verify} messages.
                 * @param message Keeper message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.KeepersChunk.IKeeper, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Keeper message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Keeper
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersChunk.Keeper;
            }

            /** Properties of a CustomerKeys. */
            interface ICustomerKeys {

                /** CustomerKeys customerId */
                customerId?: (string|undefined);

                /** CustomerKeys keys */
                keys?: (Uint8Array[]|undefined);
            }

            /** Represents a CustomerKeys. */
            class CustomerKeys implements ICustomerKeys {

                /**
                 * Constructs a new CustomerKeys.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.KeepersChunk.ICustomerKeys);

                /** CustomerKeys customerId. */
                public customerId: string;

                /** CustomerKeys keys. */
                public keys: Uint8Array[];

                /**
                 * Encodes the specified CustomerKeys message. Does not implicitly {@link ringfold.internal.KeepersChunk.CustomerKeys.verify|verify} messages.
                 * @param message CustomerKeys message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.KeepersChunk.ICustomerKeys, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CustomerKeys message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CustomerKeys
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersChunk.CustomerKeys;
            }

            /** Properties of a Total. */
            interface ITotal {

                /** Total key */
                key?: (Uint8Array|undefined);

                /** Total value */
                value?: (Uint8Array|undefined);

                /** Total expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Total. */
            class Total implements ITotal {

                /**
                 * Constructs a new Total.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.KeepersChunk.ITotal);

                /** Total key. */
                public key: Uint8Array;

                /** Total value. */
                public value: Uint8Array;

                /** Total expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Total message. Does not implicitly {@link ringfold.internal.KeepersChunk.Total.verify|verify} messages.
                 * @param message Total message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.KeepersChunk.ITotal, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Total message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Total
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersChunk.Total;
            }
        }

        /** Properties of a CustomerCommand. */
        interface ICustomerCommand {

            /** CustomerCommand space */
            space?: (string|undefined);

            /** CustomerCommand customerId */
            customerId?: (string|undefined);

            /** CustomerCommand stampedAtMs */
            stampedAtMs?: (number|undefined);

            /** CustomerCommand actor */
            actor?: (string|undefined);

            /** CustomerCommand encoding */
            encoding?: (number|undefined);

            /** CustomerCommand keyReference */
            keyReference?: (string|undefined);

            /** CustomerCommand append */
            append?: (ringfold.internal.IAppendCommand|undefined);

            /** CustomerCommand remove */
            remove?: (ringfold.internal.IRemoveCommand|undefined);

            /** CustomerCommand stampedAppend */
            stampedAppend?: (ringfold.internal.IAppendCommand|undefined);

            /** CustomerCommand restore */
            restore?: (ringfold.internal.IRestoreCommand|undefined);

            /** CustomerCommand set */
            set?: (ringfold.internal.ISetCommand|undefined);

            /** CustomerCommand write */
            write?: (ringfold.internal.IWriteCommand|undefined);

            /** CustomerCommand removeCustomer */
            removeCustomer?: (ringfold.internal.IRemoveCommand|undefined);

            /** CustomerCommand cut */
            cut?: (ringfold.internal.ICutCommand|undefined);

            /** CustomerCommand split */
            split?: (ringfold.internal.ISplitCommand|undefined);

            /** CustomerCommand importedAppend */
            importedAppend?: (ringfold.internal.IAppendCommand|undefined);

            /** CustomerCommand importedRestore */
            importedRestore?: (ringfold.internal.IRestoreCommand|undefined);

            /** CustomerCommand redefine */
            redefine?: (ringfold.internal.ISetCommand|undefined);

            /** CustomerCommand restoreAppends */
            restoreAppends?: (ringfold.internal.IRestoreCommand|undefined);

            /** CustomerCommand restoredWrite */
            restoredWrite?: (ringfold.internal.IWriteCommand|undefined);

            /** CustomerCommand restoration */
            restoration?: (ringfold.internal.IRestorationCommand|undefined);
        }

        /** Represents a CustomerCommand. */
        class CustomerCommand implements ICustomerCommand {

            /**
             * Constructs a new CustomerCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICustomerCommand);

            /** CustomerCommand space. */
            public space: string;

            /** CustomerCommand customerId. */
            public customerId: string;

            /** CustomerCommand stampedAtMs. */
            public stampedAtMs: number;

            /** CustomerCommand actor. */
            public actor: string;

            /** CustomerCommand encoding. */
            public encoding: number;

            /** CustomerCommand keyReference. */
            public keyReference: string;

            /** CustomerCommand append. */
            public append: ringfold.internal.AppendCommand;

            /** CustomerCommand remove. */
            public remove: ringfold.internal.RemoveCommand;

            /** CustomerCommand stampedAppend. */
            public stampedAppend: ringfold.internal.AppendCommand;

            /** CustomerCommand restore. */
            public restore: ringfold.internal.RestoreCommand;

            /** CustomerCommand set. */
            public set: ringfold.internal.SetCommand;

            /** CustomerCommand write. */
            public write: ringfold.internal.WriteCommand;

            /** CustomerCommand removeCustomer. */
            public removeCustomer: ringfold.internal.RemoveCommand;

            /** CustomerCommand cut. */
            public cut: ringfold.internal.CutCommand;

            /** CustomerCommand split. */
            public split: ringfold.internal.SplitCommand;

            /** CustomerCommand importedAppend. */
            public importedAppend: ringfold.internal.AppendCommand;

            /** CustomerCommand importedRestore. */
            public importedRestore: ringfold.internal.RestoreCommand;

            /** CustomerCommand redefine. */
            public redefine: ringfold.internal.SetCommand;

            /** CustomerCommand restoreAppends. */
            public restoreAppends: ringfold.internal.RestoreCommand;

            /** CustomerCommand restoredWrite. */
            public restoredWrite: ringfold.internal.WriteCommand;

            /** CustomerCommand restoration. */
            public restoration: ringfold.internal.RestorationCommand;

            /**
             * Encodes the specified CustomerCommand message. Does not implicitly {@link ringfold.internal.CustomerCommand.verify|verify} messages.
             * @param message CustomerCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICustomerCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CustomerCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CustomerCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerCommand;
        }

        /** Properties of a SetCommand. */
        interface ISetCommand {

            /** SetCommand keepers */
            keepers?: (ringfold.internal.SetCommand.IKeeper[]|undefined);

            /** SetCommand cursor */
            cursor?: (Uint8Array|undefined);

            /** SetCommand derivedAtIndex */
            derivedAtIndex?: (number|undefined);

            /** SetCommand dropped */
            dropped?: (string[]|undefined);
        }

        /** Represents a SetCommand. */
        class SetCommand implements ISetCommand {

            /**
             * Constructs a new SetCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISetCommand);

            /** SetCommand keepers. */
            public keepers: ringfold.internal.SetCommand.Keeper[];

            /** SetCommand cursor. */
            public cursor: Uint8Array;

            /** SetCommand derivedAtIndex. */
            public derivedAtIndex: number;

            /** SetCommand dropped. */
            public dropped: string[];

            /**
             * Encodes the specified SetCommand message. Does not implicitly {@link ringfold.internal.SetCommand.verify|verify} messages.
             * @param message SetCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISetCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SetCommand;
        }

        namespace SetCommand {

            /** Properties of a CustomerKeys. */
            interface ICustomerKeys {

                /** CustomerKeys customerId */
                customerId?: (string|undefined);

                /** CustomerKeys keys */
                keys?: (Uint8Array[]|undefined);

                /** CustomerKeys areAdded */
                areAdded?: (boolean|undefined);
            }

            /** Represents a CustomerKeys. */
            class CustomerKeys implements ICustomerKeys {

                /**
                 * Constructs a new CustomerKeys.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.SetCommand.ICustomerKeys);

                /** CustomerKeys customerId. */
                public customerId: string;

                /** CustomerKeys keys. */
                public keys: Uint8Array[];

                /** CustomerKeys areAdded. */
                public areAdded: boolean;

                /**
                 * Encodes the specified CustomerKeys message. Does not implicitly {@link ringfold.internal.SetCommand.CustomerKeys.verify|verify} messages.
                 * @param message CustomerKeys message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.SetCommand.ICustomerKeys, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CustomerKeys message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CustomerKeys
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SetCommand.CustomerKeys;
            }

            /** Properties of a Total. */
            interface ITotal {

                /** Total key */
                key?: (Uint8Array|undefined);

                /** Total value */
                value?: (Uint8Array|null|undefined);

                /** Total expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Total. */
            class Total implements ITotal {

                /**
                 * Constructs a new Total.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.SetCommand.ITotal);

                /** Total key. */
                public key: Uint8Array;

                /** Total value. */
                public value: (Uint8Array|null);

                /** Total expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Total message. Does not implicitly {@link ringfold.internal.SetCommand.Total.verify|verify} messages.
                 * @param message Total message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.SetCommand.ITotal, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Total message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Total
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SetCommand.Total;
            }

            /** Properties of a Keeper. */
            interface IKeeper {

                /** Keeper id */
                id?: (string|undefined);

                /** Keeper counter */
                counter?: (number|undefined);

                /** Keeper customers */
                customers?: (ringfold.internal.SetCommand.ICustomerKeys[]|undefined);

                /** Keeper totals */
                totals?: (ringfold.internal.SetCommand.ITotal[]|undefined);

                /** Keeper aggregateType */
                aggregateType?: (string|undefined);

                /** Keeper isByCustomer */
                isByCustomer?: (boolean|undefined);

                /** Keeper fingerprint */
                fingerprint?: (string|undefined);
            }

            /** Represents a Keeper. */
            class Keeper implements IKeeper {

                /**
                 * Constructs a new Keeper.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.SetCommand.IKeeper);

                /** Keeper id. */
                public id: string;

                /** Keeper counter. */
                public counter: number;

                /** Keeper customers. */
                public customers: ringfold.internal.SetCommand.CustomerKeys[];

                /** Keeper totals. */
                public totals: ringfold.internal.SetCommand.Total[];

                /** Keeper aggregateType. */
                public aggregateType: string;

                /** Keeper isByCustomer. */
                public isByCustomer: boolean;

                /** Keeper fingerprint. */
                public fingerprint: string;

                /**
                 * Encodes the specified Keeper message. Does not implicitly {@link ringfold.internal.SetCommand.Keeper.verify|verify} messages.
                 * @param message Keeper message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.SetCommand.IKeeper, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Keeper message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Keeper
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SetCommand.Keeper;
            }
        }

        /** Properties of a WriteCommand. */
        interface IWriteCommand {

            /** WriteCommand append */
            append?: (ringfold.internal.IAppendCommand|undefined);

            /** WriteCommand values */
            values?: (ringfold.internal.WriteCommand.IValue[]|undefined);

            /** WriteCommand restoredVersion */
            restoredVersion?: (number|undefined);
        }

        /** Represents a WriteCommand. */
        class WriteCommand implements IWriteCommand {

            /**
             * Constructs a new WriteCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IWriteCommand);

            /** WriteCommand append. */
            public append: ringfold.internal.AppendCommand;

            /** WriteCommand values. */
            public values: ringfold.internal.WriteCommand.Value[];

            /** WriteCommand restoredVersion. */
            public restoredVersion: number;

            /**
             * Encodes the specified WriteCommand message. Does not implicitly {@link ringfold.internal.WriteCommand.verify|verify} messages.
             * @param message WriteCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IWriteCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WriteCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.WriteCommand;
        }

        namespace WriteCommand {

            /** Properties of a Value. */
            interface IValue {

                /** Value name */
                name?: (string|undefined);

                /** Value value */
                value?: (Uint8Array|null|undefined);

                /** Value expectedVersion */
                expectedVersion?: (number|null|undefined);

                /** Value expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Value. */
            class Value implements IValue {

                /**
                 * Constructs a new Value.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.WriteCommand.IValue);

                /** Value name. */
                public name: string;

                /** Value value. */
                public value: (Uint8Array|null);

                /** Value expectedVersion. */
                public expectedVersion: (number|null);

                /** Value expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Value message. Does not implicitly {@link ringfold.internal.WriteCommand.Value.verify|verify} messages.
                 * @param message Value message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.WriteCommand.IValue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Value message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Value
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.WriteCommand.Value;
            }
        }

        /** Properties of an AppendCommand. */
        interface IAppendCommand {

            /** AppendCommand appendId */
            appendId?: (Uint8Array|undefined);

            /** AppendCommand requestDigest */
            requestDigest?: (Uint8Array|undefined);

            /** AppendCommand streams */
            streams?: (ringfold.internal.AppendCommand.IStream[]|undefined);
        }

        /** Represents an AppendCommand. */
        class AppendCommand implements IAppendCommand {

            /**
             * Constructs a new AppendCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IAppendCommand);

            /** AppendCommand appendId. */
            public appendId: Uint8Array;

            /** AppendCommand requestDigest. */
            public requestDigest: Uint8Array;

            /** AppendCommand streams. */
            public streams: ringfold.internal.AppendCommand.Stream[];

            /**
             * Encodes the specified AppendCommand message. Does not implicitly {@link ringfold.internal.AppendCommand.verify|verify} messages.
             * @param message AppendCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IAppendCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.AppendCommand;
        }

        namespace AppendCommand {

            /** Properties of an Event. */
            interface IEvent {

                /** Event type */
                type?: (string|undefined);

                /** Event version */
                version?: (number|undefined);

                /** Event data */
                data?: (Uint8Array|undefined);

                /** Event metadata */
                metadata?: (Uint8Array|undefined);

                /** Event occurredAtMs */
                occurredAtMs?: (number|null|undefined);
            }

            /** Represents an Event. */
            class Event implements IEvent {

                /**
                 * Constructs a new Event.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.AppendCommand.IEvent);

                /** Event type. */
                public type: string;

                /** Event version. */
                public version: number;

                /** Event data. */
                public data: Uint8Array;

                /** Event metadata. */
                public metadata: Uint8Array;

                /** Event occurredAtMs. */
                public occurredAtMs: (number|null);

                /**
                 * Encodes the specified Event message. Does not implicitly {@link ringfold.internal.AppendCommand.Event.verify|verify} messages.
                 * @param message Event message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.AppendCommand.IEvent, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Event message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Event
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.AppendCommand.Event;
            }

            /** Properties of a Stream. */
            interface IStream {

                /** Stream aggregateType */
                aggregateType?: (string|undefined);

                /** Stream expected */
                expected?: (ringfold.internal.ExpectedKind|undefined);

                /** Stream expectedRevision */
                expectedRevision?: (number|undefined);

                /** Stream events */
                events?: (ringfold.internal.AppendCommand.IEvent[]|undefined);
            }

            /** Represents a Stream. */
            class Stream implements IStream {

                /**
                 * Constructs a new Stream.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.AppendCommand.IStream);

                /** Stream aggregateType. */
                public aggregateType: string;

                /** Stream expected. */
                public expected: ringfold.internal.ExpectedKind;

                /** Stream expectedRevision. */
                public expectedRevision: number;

                /** Stream events. */
                public events: ringfold.internal.AppendCommand.Event[];

                /**
                 * Encodes the specified Stream message. Does not implicitly {@link ringfold.internal.AppendCommand.Stream.verify|verify} messages.
                 * @param message Stream message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.AppendCommand.IStream, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Stream message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Stream
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.AppendCommand.Stream;
            }
        }

        /** ExpectedKind enum. */
        enum ExpectedKind {
            EXPECTED_KIND_ANY = 0,
            EXPECTED_KIND_NO_STREAM = 1,
            EXPECTED_KIND_STREAM_EXISTS = 2,
            EXPECTED_KIND_EXACT = 3
        }

        /** Properties of a CutCommand. */
        interface ICutCommand {

            /** CutCommand aggregateType */
            aggregateType?: (string|undefined);

            /** CutCommand firstRevision */
            firstRevision?: (number|undefined);

            /** CutCommand expectedFirstRevision */
            expectedFirstRevision?: (number|null|undefined);

            /** CutCommand countedIndex */
            countedIndex?: (number|undefined);

            /** CutCommand state */
            state?: (Uint8Array|undefined);

            /** CutCommand stateVersion */
            stateVersion?: (number|undefined);

            /** CutCommand recordedAtMs */
            recordedAtMs?: (number|undefined);

            /** CutCommand nextAppendId */
            nextAppendId?: (Uint8Array|undefined);
        }

        /** Represents a CutCommand. */
        class CutCommand implements ICutCommand {

            /**
             * Constructs a new CutCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICutCommand);

            /** CutCommand aggregateType. */
            public aggregateType: string;

            /** CutCommand firstRevision. */
            public firstRevision: number;

            /** CutCommand expectedFirstRevision. */
            public expectedFirstRevision: (number|null);

            /** CutCommand countedIndex. */
            public countedIndex: number;

            /** CutCommand state. */
            public state: Uint8Array;

            /** CutCommand stateVersion. */
            public stateVersion: number;

            /** CutCommand recordedAtMs. */
            public recordedAtMs: number;

            /** CutCommand nextAppendId. */
            public nextAppendId: Uint8Array;

            /**
             * Encodes the specified CutCommand message. Does not implicitly {@link ringfold.internal.CutCommand.verify|verify} messages.
             * @param message CutCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICutCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CutCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CutCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CutCommand;
        }

        /** Properties of a RemoveCommand. */
        interface IRemoveCommand {

            /** RemoveCommand aggregateType */
            aggregateType?: (string|null|undefined);

            /** RemoveCommand expectedRevision */
            expectedRevision?: (number|null|undefined);
        }

        /** Represents a RemoveCommand. */
        class RemoveCommand implements IRemoveCommand {

            /**
             * Constructs a new RemoveCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRemoveCommand);

            /** RemoveCommand aggregateType. */
            public aggregateType: (string|null);

            /** RemoveCommand expectedRevision. */
            public expectedRevision: (number|null);

            /**
             * Encodes the specified RemoveCommand message. Does not implicitly {@link ringfold.internal.RemoveCommand.verify|verify} messages.
             * @param message RemoveCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRemoveCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RemoveCommand;
        }

        /** Properties of a RestoreCommand. */
        interface IRestoreCommand {

            /** RestoreCommand aggregateType */
            aggregateType?: (string|undefined);

            /** RestoreCommand firstRevision */
            firstRevision?: (number|undefined);

            /** RestoreCommand commit */
            commit?: (Uint8Array|null|undefined);

            /** RestoreCommand removals */
            removals?: (ringfold.internal.RestoreCommand.IRemoval[]|undefined);

            /** RestoreCommand removedAppends */
            removedAppends?: (ringfold.internal.RestoreCommand.IRemovedAppend[]|undefined);

            /** RestoreCommand customerHash */
            customerHash?: (number|undefined);

            /** RestoreCommand customerDigest */
            customerDigest?: (Uint8Array|undefined);

            /** RestoreCommand afterAppendId */
            afterAppendId?: (Uint8Array|undefined);

            /** RestoreCommand knownAppends */
            knownAppends?: (ringfold.v1.CustomerHistory.IKnownAppend[]|undefined);
        }

        /** Represents a RestoreCommand. */
        class RestoreCommand implements IRestoreCommand {

            /**
             * Constructs a new RestoreCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRestoreCommand);

            /** RestoreCommand aggregateType. */
            public aggregateType: string;

            /** RestoreCommand firstRevision. */
            public firstRevision: number;

            /** RestoreCommand commit. */
            public commit: (Uint8Array|null);

            /** RestoreCommand removals. */
            public removals: ringfold.internal.RestoreCommand.Removal[];

            /** RestoreCommand removedAppends. */
            public removedAppends: ringfold.internal.RestoreCommand.RemovedAppend[];

            /** RestoreCommand customerHash. */
            public customerHash: number;

            /** RestoreCommand customerDigest. */
            public customerDigest: Uint8Array;

            /** RestoreCommand afterAppendId. */
            public afterAppendId: Uint8Array;

            /** RestoreCommand knownAppends. */
            public knownAppends: ringfold.v1.CustomerHistory.KnownAppend[];

            /**
             * Encodes the specified RestoreCommand message. Does not implicitly {@link ringfold.internal.RestoreCommand.verify|verify} messages.
             * @param message RestoreCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRestoreCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreCommand;
        }

        namespace RestoreCommand {

            /** Properties of a Removal. */
            interface IRemoval {

                /** Removal aggregateType */
                aggregateType?: (string|undefined);

                /** Removal lastRevision */
                lastRevision?: (number|undefined);

                /** Removal lastRecordedAtMs */
                lastRecordedAtMs?: (number|undefined);

                /** Removal audit */
                audit?: (ringfold.v1.IRemovalAudit|undefined);
            }

            /** Represents a Removal. */
            class Removal implements IRemoval {

                /**
                 * Constructs a new Removal.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreCommand.IRemoval);

                /** Removal aggregateType. */
                public aggregateType: string;

                /** Removal lastRevision. */
                public lastRevision: number;

                /** Removal lastRecordedAtMs. */
                public lastRecordedAtMs: number;

                /** Removal audit. */
                public audit: ringfold.v1.RemovalAudit;

                /**
                 * Encodes the specified Removal message. Does not implicitly {@link ringfold.internal.RestoreCommand.Removal.verify|verify} messages.
                 * @param message Removal message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreCommand.IRemoval, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Removal message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Removal
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreCommand.Removal;
            }

            /** Properties of a RemovedAppend. */
            interface IRemovedAppend {

                /** RemovedAppend appendId */
                appendId?: (Uint8Array|undefined);

                /** RemovedAppend firstRevision */
                firstRevision?: (number|undefined);

                /** RemovedAppend lastRevision */
                lastRevision?: (number|undefined);

                /** RemovedAppend requestDigest */
                requestDigest?: (Uint8Array|undefined);
            }

            /** Represents a RemovedAppend. */
            class RemovedAppend implements IRemovedAppend {

                /**
                 * Constructs a new RemovedAppend.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestoreCommand.IRemovedAppend);

                /** RemovedAppend appendId. */
                public appendId: Uint8Array;

                /** RemovedAppend firstRevision. */
                public firstRevision: number;

                /** RemovedAppend lastRevision. */
                public lastRevision: number;

                /** RemovedAppend requestDigest. */
                public requestDigest: Uint8Array;

                /**
                 * Encodes the specified RemovedAppend message. Does not implicitly {@link ringfold.internal.RestoreCommand.RemovedAppend.verify|verify} messages.
                 * @param message RemovedAppend message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestoreCommand.IRemovedAppend, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RemovedAppend message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RemovedAppend
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestoreCommand.RemovedAppend;
            }
        }

        /** Properties of a SplitCommand. */
        interface ISplitCommand {

            /** SplitCommand child */
            child?: (number|undefined);

            /** SplitCommand atHash */
            atHash?: (number|undefined);

            /** SplitCommand ready */
            ready?: (number[]|undefined);

            /** SplitCommand leader */
            leader?: (number|undefined);
        }

        /** Represents a SplitCommand. */
        class SplitCommand implements ISplitCommand {

            /**
             * Constructs a new SplitCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISplitCommand);

            /** SplitCommand child. */
            public child: number;

            /** SplitCommand atHash. */
            public atHash: number;

            /** SplitCommand ready. */
            public ready: number[];

            /** SplitCommand leader. */
            public leader: number;

            /**
             * Encodes the specified SplitCommand message. Does not implicitly {@link ringfold.internal.SplitCommand.verify|verify} messages.
             * @param message SplitCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISplitCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SplitCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SplitCommand;
        }

        /** Properties of a RestorationCommand. */
        interface IRestorationCommand {

            /** RestorationCommand restoreId */
            restoreId?: (string|undefined);

            /** RestorationCommand transition */
            transition?: (ringfold.internal.RestorationCommand.Transition|undefined);

            /** RestorationCommand begin */
            begin?: (ringfold.internal.RestorationCommand.IBegin|undefined);

            /** RestorationCommand rows */
            rows?: (ringfold.internal.RestorationCommand.IRows|undefined);

            /** RestorationCommand keepers */
            keepers?: (ringfold.internal.ISetCommand|undefined);
        }

        /** Represents a RestorationCommand. */
        class RestorationCommand implements IRestorationCommand {

            /**
             * Constructs a new RestorationCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRestorationCommand);

            /** RestorationCommand restoreId. */
            public restoreId: string;

            /** RestorationCommand transition. */
            public transition: ringfold.internal.RestorationCommand.Transition;

            /** RestorationCommand begin. */
            public begin: ringfold.internal.RestorationCommand.Begin;

            /** RestorationCommand rows. */
            public rows: ringfold.internal.RestorationCommand.Rows;

            /** RestorationCommand keepers. */
            public keepers: ringfold.internal.SetCommand;

            /**
             * Encodes the specified RestorationCommand message. Does not implicitly {@link ringfold.internal.RestorationCommand.verify|verify} messages.
             * @param message RestorationCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRestorationCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestorationCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestorationCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestorationCommand;
        }

        namespace RestorationCommand {

            /** Transition enum. */
            enum Transition {
                TRANSITION_UNSPECIFIED = 0,
                TRANSITION_RESERVE = 1,
                TRANSITION_RELEASE = 2,
                TRANSITION_OPEN = 3
            }

            /** Properties of a Begin. */
            interface IBegin {

                /** Begin indexBase */
                indexBase?: (number|undefined);

                /** Begin versionsUntil */
                versionsUntil?: (number|undefined);
            }

            /** Represents a Begin. */
            class Begin implements IBegin {

                /**
                 * Constructs a new Begin.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestorationCommand.IBegin);

                /** Begin indexBase. */
                public indexBase: number;

                /** Begin versionsUntil. */
                public versionsUntil: number;

                /**
                 * Encodes the specified Begin message. Does not implicitly {@link ringfold.internal.RestorationCommand.Begin.verify|verify} messages.
                 * @param message Begin message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestorationCommand.IBegin, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Begin message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Begin
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestorationCommand.Begin;
            }

            /** Properties of a Row. */
            interface IRow {

                /** Row key */
                key?: (Uint8Array|undefined);

                /** Row value */
                value?: (Uint8Array|undefined);
            }

            /** Represents a Row. */
            class Row implements IRow {

                /**
                 * Constructs a new Row.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestorationCommand.IRow);

                /** Row key. */
                public key: Uint8Array;

                /** Row value. */
                public value: Uint8Array;

                /**
                 * Encodes the specified Row message. Does not implicitly {@link ringfold.internal.RestorationCommand.Row.verify|verify} messages.
                 * @param message Row message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestorationCommand.IRow, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Row message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Row
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestorationCommand.Row;
            }

            /** Properties of a Rows. */
            interface IRows {

                /** Rows rows */
                rows?: (ringfold.internal.RestorationCommand.IRow[]|undefined);
            }

            /** Represents a Rows. */
            class Rows implements IRows {

                /**
                 * Constructs a new Rows.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.RestorationCommand.IRows);

                /** Rows rows. */
                public rows: ringfold.internal.RestorationCommand.Row[];

                /**
                 * Encodes the specified Rows message. Does not implicitly {@link ringfold.internal.RestorationCommand.Rows.verify|verify} messages.
                 * @param message Rows message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.RestorationCommand.IRows, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rows message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rows
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RestorationCommand.Rows;
            }
        }

        /** Properties of a LinkMessage. */
        interface ILinkMessage {

            /** LinkMessage hello */
            hello?: (ringfold.internal.ILinkHello|null|undefined);

            /** LinkMessage welcome */
            welcome?: (ringfold.internal.ILinkWelcome|null|undefined);

            /** LinkMessage proof */
            proof?: (ringfold.internal.ILinkProof|null|undefined);

            /** LinkMessage refusal */
            refusal?: (ringfold.internal.ILinkRefusal|null|undefined);

            /** LinkMessage packet */
            packet?: (ringfold.internal.ILinkPacket|null|undefined);

            /** LinkMessage seal */
            seal?: (Uint8Array|undefined);
        }

        /** Represents a LinkMessage. */
        class LinkMessage implements ILinkMessage {

            /**
             * Constructs a new LinkMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkMessage);

            /** LinkMessage hello. */
            public hello: (ringfold.internal.LinkHello|null);

            /** LinkMessage welcome. */
            public welcome: (ringfold.internal.LinkWelcome|null);

            /** LinkMessage proof. */
            public proof: (ringfold.internal.LinkProof|null);

            /** LinkMessage refusal. */
            public refusal: (ringfold.internal.LinkRefusal|null);

            /** LinkMessage packet. */
            public packet: (ringfold.internal.LinkPacket|null);

            /** LinkMessage seal. */
            public seal: Uint8Array;

            /** LinkMessage content. */
            public content?: ("hello"|"welcome"|"proof"|"refusal"|"packet");

            /**
             * Encodes the specified LinkMessage message. Does not implicitly {@link ringfold.internal.LinkMessage.verify|verify} messages.
             * @param message LinkMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkMessage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkMessage;
        }

        /** Properties of a LinkHello. */
        interface ILinkHello {

            /** LinkHello protocolMin */
            protocolMin?: (number|undefined);

            /** LinkHello protocolMax */
            protocolMax?: (number|undefined);

            /** LinkHello clusterId */
            clusterId?: (string|undefined);

            /** LinkHello nodeId */
            nodeId?: (string|undefined);

            /** LinkHello expectedNodeId */
            expectedNodeId?: (string|undefined);

            /** LinkHello nonce */
            nonce?: (Uint8Array|undefined);

            /** LinkHello keyId */
            keyId?: (Uint8Array|undefined);

            /** LinkHello carriesFrames */
            carriesFrames?: (boolean|undefined);
        }

        /** Represents a LinkHello. */
        class LinkHello implements ILinkHello {

            /**
             * Constructs a new LinkHello.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkHello);

            /** LinkHello protocolMin. */
            public protocolMin: number;

            /** LinkHello protocolMax. */
            public protocolMax: number;

            /** LinkHello clusterId. */
            public clusterId: string;

            /** LinkHello nodeId. */
            public nodeId: string;

            /** LinkHello expectedNodeId. */
            public expectedNodeId: string;

            /** LinkHello nonce. */
            public nonce: Uint8Array;

            /** LinkHello keyId. */
            public keyId: Uint8Array;

            /** LinkHello carriesFrames. */
            public carriesFrames: boolean;

            /**
             * Encodes the specified LinkHello message. Does not implicitly {@link ringfold.internal.LinkHello.verify|verify} messages.
             * @param message LinkHello message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkHello, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkHello message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkHello
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkHello;
        }

        /** Properties of a LinkWelcome. */
        interface ILinkWelcome {

            /** LinkWelcome protocol */
            protocol?: (number|undefined);

            /** LinkWelcome clusterId */
            clusterId?: (string|undefined);

            /** LinkWelcome nodeId */
            nodeId?: (string|undefined);

            /** LinkWelcome nonce */
            nonce?: (Uint8Array|undefined);
        }

        /** Represents a LinkWelcome. */
        class LinkWelcome implements ILinkWelcome {

            /**
             * Constructs a new LinkWelcome.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkWelcome);

            /** LinkWelcome protocol. */
            public protocol: number;

            /** LinkWelcome clusterId. */
            public clusterId: string;

            /** LinkWelcome nodeId. */
            public nodeId: string;

            /** LinkWelcome nonce. */
            public nonce: Uint8Array;

            /**
             * Encodes the specified LinkWelcome message. Does not implicitly {@link ringfold.internal.LinkWelcome.verify|verify} messages.
             * @param message LinkWelcome message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkWelcome, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkWelcome message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkWelcome
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkWelcome;
        }

        /** Properties of a LinkProof. */
        interface ILinkProof {

            /** LinkProof proof */
            proof?: (Uint8Array|undefined);
        }

        /** Represents a LinkProof. */
        class LinkProof implements ILinkProof {

            /**
             * Constructs a new LinkProof.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkProof);

            /** LinkProof proof. */
            public proof: Uint8Array;

            /**
             * Encodes the specified LinkProof message. Does not implicitly {@link ringfold.internal.LinkProof.verify|verify} messages.
             * @param message LinkProof message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkProof, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkProof message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkProof
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkProof;
        }

        /** Properties of a LinkRefusal. */
        interface ILinkRefusal {

            /** LinkRefusal reason */
            reason?: (string|undefined);

            /** LinkRefusal message */
            message?: (string|undefined);

            /** LinkRefusal protocolMin */
            protocolMin?: (number|undefined);

            /** LinkRefusal protocolMax */
            protocolMax?: (number|undefined);
        }

        /** Represents a LinkRefusal. */
        class LinkRefusal implements ILinkRefusal {

            /**
             * Constructs a new LinkRefusal.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkRefusal);

            /** LinkRefusal reason. */
            public reason: string;

            /** LinkRefusal message. */
            public message: string;

            /** LinkRefusal protocolMin. */
            public protocolMin: number;

            /** LinkRefusal protocolMax. */
            public protocolMax: number;

            /**
             * Encodes the specified LinkRefusal message. Does not implicitly {@link ringfold.internal.LinkRefusal.verify|verify} messages.
             * @param message LinkRefusal message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkRefusal, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkRefusal message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkRefusal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkRefusal;
        }

        /** Properties of a LinkPacket. */
        interface ILinkPacket {

            /** LinkPacket parts */
            parts?: (ringfold.internal.ILinkPart[]|undefined);
        }

        /** Represents a LinkPacket. */
        class LinkPacket implements ILinkPacket {

            /**
             * Constructs a new LinkPacket.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkPacket);

            /** LinkPacket parts. */
            public parts: ringfold.internal.LinkPart[];

            /**
             * Encodes the specified LinkPacket message. Does not implicitly {@link ringfold.internal.LinkPacket.verify|verify} messages.
             * @param message LinkPacket message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkPacket, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkPacket message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkPacket
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkPacket;
        }

        /** Properties of a LinkPart. */
        interface ILinkPart {

            /** LinkPart kind */
            kind?: (ringfold.internal.LinkPartKind|undefined);

            /** LinkPart id */
            id?: (number|undefined);

            /** LinkPart body */
            body?: (Uint8Array|undefined);

            /** LinkPart isContinued */
            isContinued?: (boolean|undefined);

            /** LinkPart amount */
            amount?: (number|undefined);
        }

        /** Represents a LinkPart. */
        class LinkPart implements ILinkPart {

            /**
             * Constructs a new LinkPart.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILinkPart);

            /** LinkPart kind. */
            public kind: ringfold.internal.LinkPartKind;

            /** LinkPart id. */
            public id: number;

            /** LinkPart body. */
            public body: Uint8Array;

            /** LinkPart isContinued. */
            public isContinued: boolean;

            /** LinkPart amount. */
            public amount: number;

            /**
             * Encodes the specified LinkPart message. Does not implicitly {@link ringfold.internal.LinkPart.verify|verify} messages.
             * @param message LinkPart message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILinkPart, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LinkPart message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LinkPart
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LinkPart;
        }

        /** LinkPartKind enum. */
        enum LinkPartKind {
            LINK_PART_KIND_UNSPECIFIED = 0,
            LINK_PART_KIND_FRAME = 1,
            LINK_PART_KIND_REQUEST = 2,
            LINK_PART_KIND_STREAM_REQUEST = 3,
            LINK_PART_KIND_RESPONSE = 4,
            LINK_PART_KIND_ERROR = 5,
            LINK_PART_KIND_ITEM = 6,
            LINK_PART_KIND_END = 7,
            LINK_PART_KIND_CANCEL = 8,
            LINK_PART_KIND_CREDIT = 9
        }

        /** Properties of a KeyQueryRequest. */
        interface IKeyQueryRequest {

            /** KeyQueryRequest partitions */
            partitions?: (number[]|undefined);

            /** KeyQueryRequest definition */
            definition?: (string|undefined);

            /** KeyQueryRequest start */
            start?: (Uint8Array|undefined);

            /** KeyQueryRequest end */
            end?: (Uint8Array|null|undefined);

            /** KeyQueryRequest equals */
            equals?: (Uint8Array|null|undefined);

            /** KeyQueryRequest after */
            after?: (ringfold.internal.IKeyPlace|undefined);

            /** KeyQueryRequest limit */
            limit?: (number|undefined);

            /** KeyQueryRequest isDescending */
            isDescending?: (boolean|undefined);

            /** KeyQueryRequest patienceMs */
            patienceMs?: (number|undefined);

            /** KeyQueryRequest rangeEnds */
            rangeEnds?: (number[]|undefined);
        }

        /** Represents a KeyQueryRequest. */
        class KeyQueryRequest implements IKeyQueryRequest {

            /**
             * Constructs a new KeyQueryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IKeyQueryRequest);

            /** KeyQueryRequest partitions. */
            public partitions: number[];

            /** KeyQueryRequest definition. */
            public definition: string;

            /** KeyQueryRequest start. */
            public start: Uint8Array;

            /** KeyQueryRequest end. */
            public end: (Uint8Array|null);

            /** KeyQueryRequest equals. */
            public equals: (Uint8Array|null);

            /** KeyQueryRequest after. */
            public after: ringfold.internal.KeyPlace;

            /** KeyQueryRequest limit. */
            public limit: number;

            /** KeyQueryRequest isDescending. */
            public isDescending: boolean;

            /** KeyQueryRequest patienceMs. */
            public patienceMs: number;

            /** KeyQueryRequest rangeEnds. */
            public rangeEnds: number[];

            /**
             * Encodes the specified KeyQueryRequest message. Does not implicitly {@link ringfold.internal.KeyQueryRequest.verify|verify} messages.
             * @param message KeyQueryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IKeyQueryRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyQueryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyQueryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeyQueryRequest;
        }

        /** Properties of a KeyPlace. */
        interface IKeyPlace {

            /** KeyPlace key */
            key?: (Uint8Array|undefined);

            /** KeyPlace who */
            who?: (Uint8Array|undefined);
        }

        /** Represents a KeyPlace. */
        class KeyPlace implements IKeyPlace {

            /**
             * Constructs a new KeyPlace.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IKeyPlace);

            /** KeyPlace key. */
            public key: Uint8Array;

            /** KeyPlace who. */
            public who: Uint8Array;

            /**
             * Encodes the specified KeyPlace message. Does not implicitly {@link ringfold.internal.KeyPlace.verify|verify} messages.
             * @param message KeyPlace message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IKeyPlace, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyPlace message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyPlace
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeyPlace;
        }

        /** Properties of a KeyQueryResponse. */
        interface IKeyQueryResponse {

            /** KeyQueryResponse rows */
            rows?: (ringfold.internal.KeyQueryResponse.IRow[]|undefined);

            /** KeyQueryResponse hasMore */
            hasMore?: (boolean|undefined);
        }

        /** Represents a KeyQueryResponse. */
        class KeyQueryResponse implements IKeyQueryResponse {

            /**
             * Constructs a new KeyQueryResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IKeyQueryResponse);

            /** KeyQueryResponse rows. */
            public rows: ringfold.internal.KeyQueryResponse.Row[];

            /** KeyQueryResponse hasMore. */
            public hasMore: boolean;

            /**
             * Encodes the specified KeyQueryResponse message. Does not implicitly {@link ringfold.internal.KeyQueryResponse.verify|verify} messages.
             * @param message KeyQueryResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IKeyQueryResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyQueryResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyQueryResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeyQueryResponse;
        }

        namespace KeyQueryResponse {

            /** Properties of a Row. */
            interface IRow {

                /** Row key */
                key?: (Uint8Array|undefined);

                /** Row who */
                who?: (Uint8Array|undefined);

                /** Row value */
                value?: (Uint8Array|undefined);
            }

            /** Represents a Row. */
            class Row implements IRow {

                /**
                 * Constructs a new Row.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.KeyQueryResponse.IRow);

                /** Row key. */
                public key: Uint8Array;

                /** Row who. */
                public who: Uint8Array;

                /** Row value. */
                public value: Uint8Array;

                /**
                 * Encodes the specified Row message. Does not implicitly {@link ringfold.internal.KeyQueryResponse.Row.verify|verify} messages.
                 * @param message Row message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.KeyQueryResponse.IRow, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Row message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Row
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeyQueryResponse.Row;
            }
        }

        /** Properties of a PageToken. */
        interface IPageToken {

            /** PageToken of */
            of?: (string|undefined);

            /** PageToken last */
            last?: (ringfold.internal.IKeyPlace|undefined);
        }

        /** Represents a PageToken. */
        class PageToken implements IPageToken {

            /**
             * Constructs a new PageToken.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IPageToken);

            /** PageToken of. */
            public of: string;

            /** PageToken last. */
            public last: ringfold.internal.KeyPlace;

            /**
             * Encodes the specified PageToken message. Does not implicitly {@link ringfold.internal.PageToken.verify|verify} messages.
             * @param message PageToken message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IPageToken, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PageToken message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PageToken
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.PageToken;
        }

        /** Properties of a PeerFrame. */
        interface IPeerFrame {

            /** PeerFrame messages */
            messages?: (ringfold.internal.IGroupMessage[]|undefined);

            /** PeerFrame readProbe */
            readProbe?: (ringfold.internal.IReadProbe|undefined);

            /** PeerFrame readConfirmation */
            readConfirmation?: (ringfold.internal.IReadConfirmation|undefined);

            /** PeerFrame troubles */
            troubles?: (ringfold.internal.IReplicaTrouble[]|undefined);

            /** PeerFrame leaders */
            leaders?: (ringfold.internal.ILeaderNews[]|undefined);

            /** PeerFrame heartbeats */
            heartbeats?: (ringfold.internal.IHeartbeats|undefined);

            /** PeerFrame heartbeatResponses */
            heartbeatResponses?: (ringfold.internal.IHeartbeats|undefined);
        }

        /** Represents a PeerFrame. */
        class PeerFrame implements IPeerFrame {

            /**
             * Constructs a new PeerFrame.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IPeerFrame);

            /** PeerFrame messages. */
            public messages: ringfold.internal.GroupMessage[];

            /** PeerFrame readProbe. */
            public readProbe: ringfold.internal.ReadProbe;

            /** PeerFrame readConfirmation. */
            public readConfirmation: ringfold.internal.ReadConfirmation;

            /** PeerFrame troubles. */
            public troubles: ringfold.internal.ReplicaTrouble[];

            /** PeerFrame leaders. */
            public leaders: ringfold.internal.LeaderNews[];

            /** PeerFrame heartbeats. */
            public heartbeats: ringfold.internal.Heartbeats;

            /** PeerFrame heartbeatResponses. */
            public heartbeatResponses: ringfold.internal.Heartbeats;

            /**
             * Encodes the specified PeerFrame message. Does not implicitly {@link ringfold.internal.PeerFrame.verify|verify} messages.
             * @param message PeerFrame message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IPeerFrame, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerFrame message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PeerFrame
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.PeerFrame;
        }

        /** Properties of a Heartbeats. */
        interface IHeartbeats {

            /** Heartbeats groups */
            groups?: (number[]|undefined);

            /** Heartbeats from */
            from?: (number[]|undefined);

            /** Heartbeats to */
            to?: (number[]|undefined);

            /** Heartbeats terms */
            terms?: (number[]|undefined);

            /** Heartbeats commits */
            commits?: (number[]|undefined);

            /** Heartbeats isToLearner */
            isToLearner?: (boolean[]|undefined);
        }

        /** Represents a Heartbeats. */
        class Heartbeats implements IHeartbeats {

            /**
             * Constructs a new Heartbeats.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IHeartbeats);

            /** Heartbeats groups. */
            public groups: number[];

            /** Heartbeats from. */
            public from: number[];

            /** Heartbeats to. */
            public to: number[];

            /** Heartbeats terms. */
            public terms: number[];

            /** Heartbeats commits. */
            public commits: number[];

            /** Heartbeats isToLearner. */
            public isToLearner: boolean[];

            /**
             * Encodes the specified Heartbeats message. Does not implicitly {@link ringfold.internal.Heartbeats.verify|verify} messages.
             * @param message Heartbeats message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IHeartbeats, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Heartbeats message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Heartbeats
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Heartbeats;
        }

        /** Properties of a GroupMessage. */
        interface IGroupMessage {

            /** GroupMessage group */
            group?: (number|undefined);

            /** GroupMessage from */
            from?: (number|undefined);

            /** GroupMessage to */
            to?: (number|undefined);

            /** GroupMessage term */
            term?: (number|undefined);

            /** GroupMessage kind */
            kind?: (ringfold.internal.MessageKind|undefined);

            /** GroupMessage flag */
            flag?: (boolean|undefined);

            /** GroupMessage isTransfer */
            isTransfer?: (boolean|undefined);

            /** GroupMessage index */
            index?: (number|undefined);

            /** GroupMessage logTerm */
            logTerm?: (number|undefined);

            /** GroupMessage commit */
            commit?: (number|undefined);

            /** GroupMessage hintIndex */
            hintIndex?: (number|undefined);

            /** GroupMessage hintTerm */
            hintTerm?: (number|undefined);

            /** GroupMessage entries */
            entries?: (ringfold.internal.ILogEntry[]|undefined);

            /** GroupMessage isToLearner */
            isToLearner?: (boolean|undefined);
        }

        /** Represents a GroupMessage. */
        class GroupMessage implements IGroupMessage {

            /**
             * Constructs a new GroupMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IGroupMessage);

            /** GroupMessage group. */
            public group: number;

            /** GroupMessage from. */
            public from: number;

            /** GroupMessage to. */
            public to: number;

            /** GroupMessage term. */
            public term: number;

            /** GroupMessage kind. */
            public kind: ringfold.internal.MessageKind;

            /** GroupMessage flag. */
            public flag: boolean;

            /** GroupMessage isTransfer. */
            public isTransfer: boolean;

            /** GroupMessage index. */
            public index: number;

            /** GroupMessage logTerm. */
            public logTerm: number;

            /** GroupMessage commit. */
            public commit: number;

            /** GroupMessage hintIndex. */
            public hintIndex: number;

            /** GroupMessage hintTerm. */
            public hintTerm: number;

            /** GroupMessage entries. */
            public entries: ringfold.internal.LogEntry[];

            /** GroupMessage isToLearner. */
            public isToLearner: boolean;

            /**
             * Encodes the specified GroupMessage message. Does not implicitly {@link ringfold.internal.GroupMessage.verify|verify} messages.
             * @param message GroupMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IGroupMessage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GroupMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GroupMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.GroupMessage;
        }

        /** Properties of a LogEntry. */
        interface ILogEntry {

            /** LogEntry index */
            index?: (number|undefined);

            /** LogEntry term */
            term?: (number|undefined);

            /** LogEntry kind */
            kind?: (number|undefined);

            /** LogEntry payload */
            payload?: (Uint8Array|undefined);
        }

        /** Represents a LogEntry. */
        class LogEntry implements ILogEntry {

            /**
             * Constructs a new LogEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILogEntry);

            /** LogEntry index. */
            public index: number;

            /** LogEntry term. */
            public term: number;

            /** LogEntry kind. */
            public kind: number;

            /** LogEntry payload. */
            public payload: Uint8Array;

            /**
             * Encodes the specified LogEntry message. Does not implicitly {@link ringfold.internal.LogEntry.verify|verify} messages.
             * @param message LogEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILogEntry, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LogEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LogEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LogEntry;
        }

        /** MessageKind enum. */
        enum MessageKind {
            MESSAGE_KIND_UNSPECIFIED = 0,
            MESSAGE_KIND_VOTE_REQUEST = 1,
            MESSAGE_KIND_VOTE_RESPONSE = 2,
            MESSAGE_KIND_APPEND_REQUEST = 3,
            MESSAGE_KIND_APPEND_RESPONSE = 4,
            MESSAGE_KIND_SNAPSHOT_OFFER = 5,
            MESSAGE_KIND_TIMEOUT_NOW = 6
        }

        /** Properties of a ReadProbe. */
        interface IReadProbe {

            /** ReadProbe round */
            round?: (number|undefined);

            /** ReadProbe groups */
            groups?: (ringfold.internal.IGroupTerm[]|undefined);
        }

        /** Represents a ReadProbe. */
        class ReadProbe implements IReadProbe {

            /**
             * Constructs a new ReadProbe.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IReadProbe);

            /** ReadProbe round. */
            public round: number;

            /** ReadProbe groups. */
            public groups: ringfold.internal.GroupTerm[];

            /**
             * Encodes the specified ReadProbe message. Does not implicitly {@link ringfold.internal.ReadProbe.verify|verify} messages.
             * @param message ReadProbe message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IReadProbe, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadProbe message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadProbe
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ReadProbe;
        }

        /** Properties of a GroupTerm. */
        interface IGroupTerm {

            /** GroupTerm group */
            group?: (number|undefined);

            /** GroupTerm term */
            term?: (number|undefined);
        }

        /** Represents a GroupTerm. */
        class GroupTerm implements IGroupTerm {

            /**
             * Constructs a new GroupTerm.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IGroupTerm);

            /** GroupTerm group. */
            public group: number;

            /** GroupTerm term. */
            public term: number;

            /**
             * Encodes the specified GroupTerm message. Does not implicitly {@link ringfold.internal.GroupTerm.verify|verify} messages.
             * @param message GroupTerm message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IGroupTerm, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GroupTerm message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GroupTerm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.GroupTerm;
        }

        /** Properties of a ReadConfirmation. */
        interface IReadConfirmation {

            /** ReadConfirmation round */
            round?: (number|undefined);

            /** ReadConfirmation groups */
            groups?: (ringfold.internal.IGroupReplica[]|undefined);
        }

        /** Represents a ReadConfirmation. */
        class ReadConfirmation implements IReadConfirmation {

            /**
             * Constructs a new ReadConfirmation.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IReadConfirmation);

            /** ReadConfirmation round. */
            public round: number;

            /** ReadConfirmation groups. */
            public groups: ringfold.internal.GroupReplica[];

            /**
             * Encodes the specified ReadConfirmation message. Does not implicitly {@link ringfold.internal.ReadConfirmation.verify|verify} messages.
             * @param message ReadConfirmation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IReadConfirmation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadConfirmation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadConfirmation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ReadConfirmation;
        }

        /** Properties of a GroupReplica. */
        interface IGroupReplica {

            /** GroupReplica group */
            group?: (number|undefined);

            /** GroupReplica replica */
            replica?: (number|undefined);
        }

        /** Represents a GroupReplica. */
        class GroupReplica implements IGroupReplica {

            /**
             * Constructs a new GroupReplica.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IGroupReplica);

            /** GroupReplica group. */
            public group: number;

            /** GroupReplica replica. */
            public replica: number;

            /**
             * Encodes the specified GroupReplica message. Does not implicitly {@link ringfold.internal.GroupReplica.verify|verify} messages.
             * @param message GroupReplica message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IGroupReplica, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GroupReplica message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GroupReplica
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.GroupReplica;
        }

        /** Properties of a ReplicaTrouble. */
        interface IReplicaTrouble {

            /** ReplicaTrouble group */
            group?: (number|undefined);

            /** ReplicaTrouble replica */
            replica?: (number|undefined);

            /** ReplicaTrouble isQuarantined */
            isQuarantined?: (boolean|undefined);
        }

        /** Represents a ReplicaTrouble. */
        class ReplicaTrouble implements IReplicaTrouble {

            /**
             * Constructs a new ReplicaTrouble.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IReplicaTrouble);

            /** ReplicaTrouble group. */
            public group: number;

            /** ReplicaTrouble replica. */
            public replica: number;

            /** ReplicaTrouble isQuarantined. */
            public isQuarantined: boolean;

            /**
             * Encodes the specified ReplicaTrouble message. Does not implicitly {@link ringfold.internal.ReplicaTrouble.verify|verify} messages.
             * @param message ReplicaTrouble message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IReplicaTrouble, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicaTrouble message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReplicaTrouble
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ReplicaTrouble;
        }

        /** Properties of a LeaderNews. */
        interface ILeaderNews {

            /** LeaderNews group */
            group?: (number|undefined);

            /** LeaderNews term */
            term?: (number|undefined);

            /** LeaderNews configurationIndex */
            configurationIndex?: (number|undefined);

            /** LeaderNews leaderNodeId */
            leaderNodeId?: (string|undefined);

            /** LeaderNews configuration */
            configuration?: (ringfold.internal.IConfigurationRow|undefined);
        }

        /** Represents a LeaderNews. */
        class LeaderNews implements ILeaderNews {

            /**
             * Constructs a new LeaderNews.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ILeaderNews);

            /** LeaderNews group. */
            public group: number;

            /** LeaderNews term. */
            public term: number;

            /** LeaderNews configurationIndex. */
            public configurationIndex: number;

            /** LeaderNews leaderNodeId. */
            public leaderNodeId: string;

            /** LeaderNews configuration. */
            public configuration: ringfold.internal.ConfigurationRow;

            /**
             * Encodes the specified LeaderNews message. Does not implicitly {@link ringfold.internal.LeaderNews.verify|verify} messages.
             * @param message LeaderNews message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ILeaderNews, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaderNews message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeaderNews
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.LeaderNews;
        }

        /** Properties of a PeerRequest. */
        interface IPeerRequest {

            /** PeerRequest snapshot */
            snapshot?: (ringfold.internal.ISnapshotRequest|undefined);

            /** PeerRequest proposal */
            proposal?: (ringfold.internal.IClusterProposal|undefined);

            /** PeerRequest customerCall */
            customerCall?: (ringfold.internal.ICustomerCall|undefined);

            /** PeerRequest identity */
            identity?: (ringfold.internal.IIdentityRequest|undefined);

            /** PeerRequest transfer */
            transfer?: (ringfold.internal.ITransferRequest|undefined);
        }

        /** Represents a PeerRequest. */
        class PeerRequest implements IPeerRequest {

            /**
             * Constructs a new PeerRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IPeerRequest);

            /** PeerRequest snapshot. */
            public snapshot: ringfold.internal.SnapshotRequest;

            /** PeerRequest proposal. */
            public proposal: ringfold.internal.ClusterProposal;

            /** PeerRequest customerCall. */
            public customerCall: ringfold.internal.CustomerCall;

            /** PeerRequest identity. */
            public identity: ringfold.internal.IdentityRequest;

            /** PeerRequest transfer. */
            public transfer: ringfold.internal.TransferRequest;

            /**
             * Encodes the specified PeerRequest message. Does not implicitly {@link ringfold.internal.PeerRequest.verify|verify} messages.
             * @param message PeerRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IPeerRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PeerRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.PeerRequest;
        }

        /** Properties of a SnapshotRequest. */
        interface ISnapshotRequest {

            /** SnapshotRequest group */
            group?: (number|undefined);
        }

        /** Represents a SnapshotRequest. */
        class SnapshotRequest implements ISnapshotRequest {

            /**
             * Constructs a new SnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISnapshotRequest);

            /** SnapshotRequest group. */
            public group: number;

            /**
             * Encodes the specified SnapshotRequest message. Does not implicitly {@link ringfold.internal.SnapshotRequest.verify|verify} messages.
             * @param message SnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISnapshotRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SnapshotRequest;
        }

        /** Properties of a SnapshotChunk. */
        interface ISnapshotChunk {

            /** SnapshotChunk header */
            header?: (ringfold.internal.ISnapshotHeader|undefined);

            /** SnapshotChunk rows */
            rows?: (Uint8Array|undefined);

            /** SnapshotChunk checksum */
            checksum?: (number|undefined);

            /** SnapshotChunk rowCount */
            rowCount?: (number|null|undefined);
        }

        /** Represents a SnapshotChunk. */
        class SnapshotChunk implements ISnapshotChunk {

            /**
             * Constructs a new SnapshotChunk.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISnapshotChunk);

            /** SnapshotChunk header. */
            public header: ringfold.internal.SnapshotHeader;

            /** SnapshotChunk rows. */
            public rows: Uint8Array;

            /** SnapshotChunk checksum. */
            public checksum: number;

            /** SnapshotChunk rowCount. */
            public rowCount: (number|null);

            /**
             * Encodes the specified SnapshotChunk message. Does not implicitly {@link ringfold.internal.SnapshotChunk.verify|verify} messages.
             * @param message SnapshotChunk message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISnapshotChunk, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotChunk message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SnapshotChunk;
        }

        /** Properties of a SnapshotHeader. */
        interface ISnapshotHeader {

            /** SnapshotHeader index */
            index?: (number|undefined);

            /** SnapshotHeader term */
            term?: (number|undefined);

            /** SnapshotHeader configuration */
            configuration?: (ringfold.internal.IConfigurationRow|undefined);
        }

        /** Represents a SnapshotHeader. */
        class SnapshotHeader implements ISnapshotHeader {

            /**
             * Constructs a new SnapshotHeader.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISnapshotHeader);

            /** SnapshotHeader index. */
            public index: number;

            /** SnapshotHeader term. */
            public term: number;

            /** SnapshotHeader configuration. */
            public configuration: ringfold.internal.ConfigurationRow;

            /**
             * Encodes the specified SnapshotHeader message. Does not implicitly {@link ringfold.internal.SnapshotHeader.verify|verify} messages.
             * @param message SnapshotHeader message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISnapshotHeader, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotHeader message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotHeader
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SnapshotHeader;
        }

        /** Properties of a ClusterProposal. */
        interface IClusterProposal {

            /** ClusterProposal command */
            command?: (Uint8Array|undefined);

            /** ClusterProposal isForwarded */
            isForwarded?: (boolean|undefined);
        }

        /** Represents a ClusterProposal. */
        class ClusterProposal implements IClusterProposal {

            /**
             * Constructs a new ClusterProposal.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IClusterProposal);

            /** ClusterProposal command. */
            public command: Uint8Array;

            /** ClusterProposal isForwarded. */
            public isForwarded: boolean;

            /**
             * Encodes the specified ClusterProposal message. Does not implicitly {@link ringfold.internal.ClusterProposal.verify|verify} messages.
             * @param message ClusterProposal message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IClusterProposal, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterProposal message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterProposal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterProposal;
        }

        /** Properties of a CustomerCall. */
        interface ICustomerCall {

            /** CustomerCall method */
            method?: (string|undefined);

            /** CustomerCall request */
            request?: (Uint8Array|undefined);

            /** CustomerCall principal */
            principal?: (string|undefined);
        }

        /** Represents a CustomerCall. */
        class CustomerCall implements ICustomerCall {

            /**
             * Constructs a new CustomerCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICustomerCall);

            /** CustomerCall method. */
            public method: string;

            /** CustomerCall request. */
            public request: Uint8Array;

            /** CustomerCall principal. */
            public principal: string;

            /**
             * Encodes the specified CustomerCall message. Does not implicitly {@link ringfold.internal.CustomerCall.verify|verify} messages.
             * @param message CustomerCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICustomerCall, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CustomerCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CustomerCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerCall;
        }

        /** Properties of an IdentityRequest. */
        interface IIdentityRequest {
        }

        /** Represents an IdentityRequest. */
        class IdentityRequest implements IIdentityRequest {

            /**
             * Constructs a new IdentityRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IIdentityRequest);

            /**
             * Encodes the specified IdentityRequest message. Does not implicitly {@link ringfold.internal.IdentityRequest.verify|verify} messages.
             * @param message IdentityRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IIdentityRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IdentityRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IdentityRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.IdentityRequest;
        }

        /** Properties of an IdentityAnswer. */
        interface IIdentityAnswer {

            /** IdentityAnswer nodeId */
            nodeId?: (string|undefined);

            /** IdentityAnswer clusterId */
            clusterId?: (string|undefined);

            /** IdentityAnswer isBootstrapping */
            isBootstrapping?: (boolean|undefined);

            /** IdentityAnswer askerIsRemoved */
            askerIsRemoved?: (boolean|undefined);

            /** IdentityAnswer gossipAddress */
            gossipAddress?: (string|undefined);

            /** IdentityAnswer model */
            model?: (ringfold.v1.IAggregateModel[]|undefined);
        }

        /** Represents an IdentityAnswer. */
        class IdentityAnswer implements IIdentityAnswer {

            /**
             * Constructs a new IdentityAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IIdentityAnswer);

            /** IdentityAnswer nodeId. */
            public nodeId: string;

            /** IdentityAnswer clusterId. */
            public clusterId: string;

            /** IdentityAnswer isBootstrapping. */
            public isBootstrapping: boolean;

            /** IdentityAnswer askerIsRemoved. */
            public askerIsRemoved: boolean;

            /** IdentityAnswer gossipAddress. */
            public gossipAddress: string;

            /** IdentityAnswer model. */
            public model: ringfold.v1.AggregateModel[];

            /**
             * Encodes the specified IdentityAnswer message. Does not implicitly {@link ringfold.internal.IdentityAnswer.verify|verify} messages.
             * @param message IdentityAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IIdentityAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IdentityAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IdentityAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.IdentityAnswer;
        }

        /** Properties of a TransferRequest. */
        interface ITransferRequest {

            /** TransferRequest group */
            group?: (number|undefined);

            /** TransferRequest toNodeId */
            toNodeId?: (string|undefined);
        }

        /** Represents a TransferRequest. */
        class TransferRequest implements ITransferRequest {

            /**
             * Constructs a new TransferRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ITransferRequest);

            /** TransferRequest group. */
            public group: number;

            /** TransferRequest toNodeId. */
            public toNodeId: string;

            /**
             * Encodes the specified TransferRequest message. Does not implicitly {@link ringfold.internal.TransferRequest.verify|verify} messages.
             * @param message TransferRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ITransferRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TransferRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.TransferRequest;
        }

        /** Properties of a ClusterProposalAnswer. */
        interface IClusterProposalAnswer {

            /** ClusterProposalAnswer clusterId */
            clusterId?: (string|undefined);

            /** ClusterProposalAnswer index */
            index?: (number|undefined);
        }

        /** Represents a ClusterProposalAnswer. */
        class ClusterProposalAnswer implements IClusterProposalAnswer {

            /**
             * Constructs a new ClusterProposalAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IClusterProposalAnswer);

            /** ClusterProposalAnswer clusterId. */
            public clusterId: string;

            /** ClusterProposalAnswer index. */
            public index: number;

            /**
             * Encodes the specified ClusterProposalAnswer message. Does not implicitly {@link ringfold.internal.ClusterProposalAnswer.verify|verify} messages.
             * @param message ClusterProposalAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IClusterProposalAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterProposalAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterProposalAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ClusterProposalAnswer;
        }

        /** Properties of a StoredEvent. */
        interface IStoredEvent {

            /** StoredEvent type */
            type?: (string|undefined);

            /** StoredEvent version */
            version?: (number|undefined);

            /** StoredEvent data */
            data?: (Uint8Array|undefined);

            /** StoredEvent metadata */
            metadata?: (Uint8Array|undefined);

            /** StoredEvent occurredBeforeMs */
            occurredBeforeMs?: (number|undefined);

            /** StoredEvent isTimeStamped */
            isTimeStamped?: (boolean|undefined);
        }

        /** Represents a StoredEvent. */
        class StoredEvent implements IStoredEvent {

            /**
             * Constructs a new StoredEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IStoredEvent);

            /** StoredEvent type. */
            public type: string;

            /** StoredEvent version. */
            public version: number;

            /** StoredEvent data. */
            public data: Uint8Array;

            /** StoredEvent metadata. */
            public metadata: Uint8Array;

            /** StoredEvent occurredBeforeMs. */
            public occurredBeforeMs: number;

            /** StoredEvent isTimeStamped. */
            public isTimeStamped: boolean;

            /**
             * Encodes the specified StoredEvent message. Does not implicitly {@link ringfold.internal.StoredEvent.verify|verify} messages.
             * @param message StoredEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IStoredEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StoredEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.StoredEvent;
        }

        /** Properties of a Commit. */
        interface ICommit {

            /** Commit index */
            index?: (number|undefined);

            /** Commit recordedAtMs */
            recordedAtMs?: (number|undefined);

            /** Commit appendId */
            appendId?: (Uint8Array|undefined);

            /** Commit events */
            events?: (ringfold.internal.IStoredEvent[]|undefined);

            /** Commit actor */
            actor?: (string|undefined);

            /** Commit encoding */
            encoding?: (number|undefined);

            /** Commit keyReference */
            keyReference?: (string|undefined);

            /** Commit isImported */
            isImported?: (boolean|undefined);

            /** Commit originIndex */
            originIndex?: (number|undefined);
        }

        /** Represents a Commit. */
        class Commit implements ICommit {

            /**
             * Constructs a new Commit.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICommit);

            /** Commit index. */
            public index: number;

            /** Commit recordedAtMs. */
            public recordedAtMs: number;

            /** Commit appendId. */
            public appendId: Uint8Array;

            /** Commit events. */
            public events: ringfold.internal.StoredEvent[];

            /** Commit actor. */
            public actor: string;

            /** Commit encoding. */
            public encoding: number;

            /** Commit keyReference. */
            public keyReference: string;

            /** Commit isImported. */
            public isImported: boolean;

            /** Commit originIndex. */
            public originIndex: number;

            /**
             * Encodes the specified Commit message. Does not implicitly {@link ringfold.internal.Commit.verify|verify} messages.
             * @param message Commit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICommit, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Commit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Commit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Commit;
        }

        /** Properties of a CustomerRow. */
        interface ICustomerRow {

            /** CustomerRow streams */
            streams?: (ringfold.internal.CustomerRow.IStream[]|undefined);

            /** CustomerRow hasTombstone */
            hasTombstone?: (boolean|undefined);

            /** CustomerRow values */
            values?: (ringfold.internal.CustomerRow.IValue[]|undefined);
        }

        /** Represents a CustomerRow. */
        class CustomerRow implements ICustomerRow {

            /**
             * Constructs a new CustomerRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICustomerRow);

            /** CustomerRow streams. */
            public streams: ringfold.internal.CustomerRow.Stream[];

            /** CustomerRow hasTombstone. */
            public hasTombstone: boolean;

            /** CustomerRow values. */
            public values: ringfold.internal.CustomerRow.Value[];

            /**
             * Encodes the specified CustomerRow message. Does not implicitly {@link ringfold.internal.CustomerRow.verify|verify} messages.
             * @param message CustomerRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICustomerRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CustomerRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CustomerRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerRow;
        }

        namespace CustomerRow {

            /** Properties of a Stream. */
            interface IStream {

                /** Stream aggregateType */
                aggregateType?: (string|undefined);

                /** Stream firstRevision */
                firstRevision?: (number|undefined);

                /** Stream lastRevision */
                lastRevision?: (number|undefined);

                /** Stream lastRecordedAtMs */
                lastRecordedAtMs?: (number|undefined);
            }

            /** Represents a Stream. */
            class Stream implements IStream {

                /**
                 * Constructs a new Stream.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.CustomerRow.IStream);

                /** Stream aggregateType. */
                public aggregateType: string;

                /** Stream firstRevision. */
                public firstRevision: number;

                /** Stream lastRevision. */
                public lastRevision: number;

                /** Stream lastRecordedAtMs. */
                public lastRecordedAtMs: number;

                /**
                 * Encodes the specified Stream message. Does not implicitly {@link ringfold.internal.CustomerRow.Stream.verify|verify} messages.
                 * @param message Stream message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.CustomerRow.IStream, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Stream message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Stream
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerRow.Stream;
            }

            /** Properties of a Value. */
            interface IValue {

                /** Value name */
                name?: (string|undefined);

                /** Value version */
                version?: (number|undefined);

                /** Value expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Value. */
            class Value implements IValue {

                /**
                 * Constructs a new Value.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.CustomerRow.IValue);

                /** Value name. */
                public name: string;

                /** Value version. */
                public version: number;

                /** Value expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Value message. Does not implicitly {@link ringfold.internal.CustomerRow.Value.verify|verify} messages.
                 * @param message Value message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.CustomerRow.IValue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Value message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Value
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerRow.Value;
            }
        }

        /** Properties of a ValueRow. */
        interface IValueRow {

            /** ValueRow value */
            value?: (Uint8Array|undefined);

            /** ValueRow version */
            version?: (number|undefined);

            /** ValueRow expiresAtMs */
            expiresAtMs?: (number|undefined);

            /** ValueRow index */
            index?: (number|undefined);
        }

        /** Represents a ValueRow. */
        class ValueRow implements IValueRow {

            /**
             * Constructs a new ValueRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IValueRow);

            /** ValueRow value. */
            public value: Uint8Array;

            /** ValueRow version. */
            public version: number;

            /** ValueRow expiresAtMs. */
            public expiresAtMs: number;

            /** ValueRow index. */
            public index: number;

            /**
             * Encodes the specified ValueRow message. Does not implicitly {@link ringfold.internal.ValueRow.verify|verify} messages.
             * @param message ValueRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IValueRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ValueRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ValueRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ValueRow;
        }

        /** Properties of a ValueVersionsRow. */
        interface IValueVersionsRow {

            /** ValueVersionsRow offset */
            offset?: (number|undefined);
        }

        /** Represents a ValueVersionsRow. */
        class ValueVersionsRow implements IValueVersionsRow {

            /**
             * Constructs a new ValueVersionsRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IValueVersionsRow);

            /** ValueVersionsRow offset. */
            public offset: number;

            /**
             * Encodes the specified ValueVersionsRow message. Does not implicitly {@link ringfold.internal.ValueVersionsRow.verify|verify} messages.
             * @param message ValueVersionsRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IValueVersionsRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ValueVersionsRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ValueVersionsRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ValueVersionsRow;
        }

        /** Properties of a KeepersRow. */
        interface IKeepersRow {

            /** KeepersRow keepers */
            keepers?: (ringfold.internal.KeepersRow.IKeeper[]|undefined);

            /** KeepersRow nextNumber */
            nextNumber?: (number|undefined);
        }

        /** Represents a KeepersRow. */
        class KeepersRow implements IKeepersRow {

            /**
             * Constructs a new KeepersRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IKeepersRow);

            /** KeepersRow keepers. */
            public keepers: ringfold.internal.KeepersRow.Keeper[];

            /** KeepersRow nextNumber. */
            public nextNumber: number;

            /**
             * Encodes the specified KeepersRow message. Does not implicitly {@link ringfold.internal.KeepersRow.verify|verify} messages.
             * @param message KeepersRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IKeepersRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepersRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepersRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersRow;
        }

        namespace KeepersRow {

            /** Properties of a Keeper. */
            interface IKeeper {

                /** Keeper id */
                id?: (string|undefined);

                /** Keeper number */
                number?: (number|undefined);

                /** Keeper counter */
                counter?: (number|undefined);

                /** Keeper cursor */
                cursor?: (Uint8Array|undefined);

                /** Keeper aggregateType */
                aggregateType?: (string|undefined);

                /** Keeper isByCustomer */
                isByCustomer?: (boolean|undefined);

                /** Keeper fingerprint */
                fingerprint?: (string|undefined);
            }

            /** Represents a Keeper. */
            class Keeper implements IKeeper {

                /**
                 * Constructs a new Keeper.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.KeepersRow.IKeeper);

                /** Keeper id. */
                public id: string;

                /** Keeper number. */
                public number: number;

                /** Keeper counter. */
                public counter: number;

                /** Keeper cursor. */
                public cursor: Uint8Array;

                /** Keeper aggregateType. */
                public aggregateType: string;

                /** Keeper isByCustomer. */
                public isByCustomer: boolean;

                /** Keeper fingerprint. */
                public fingerprint: string;

                /**
                 * Encodes the specified Keeper message. Does not implicitly {@link ringfold.internal.KeepersRow.Keeper.verify|verify} messages.
                 * @param message Keeper message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.KeepersRow.IKeeper, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Keeper message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Keeper
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.KeepersRow.Keeper;
            }
        }

        /** Properties of a PostingRow. */
        interface IPostingRow {

            /** PostingRow customerId */
            customerId?: (string|undefined);

            /** PostingRow more */
            more?: (number|undefined);
        }

        /** Represents a PostingRow. */
        class PostingRow implements IPostingRow {

            /**
             * Constructs a new PostingRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IPostingRow);

            /** PostingRow customerId. */
            public customerId: string;

            /** PostingRow more. */
            public more: number;

            /**
             * Encodes the specified PostingRow message. Does not implicitly {@link ringfold.internal.PostingRow.verify|verify} messages.
             * @param message PostingRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IPostingRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PostingRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PostingRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.PostingRow;
        }

        /** Properties of a TotalRow. */
        interface ITotalRow {

            /** TotalRow value */
            value?: (Uint8Array|undefined);

            /** TotalRow expiresAtMs */
            expiresAtMs?: (number|undefined);
        }

        /** Represents a TotalRow. */
        class TotalRow implements ITotalRow {

            /**
             * Constructs a new TotalRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ITotalRow);

            /** TotalRow value. */
            public value: Uint8Array;

            /** TotalRow expiresAtMs. */
            public expiresAtMs: number;

            /**
             * Encodes the specified TotalRow message. Does not implicitly {@link ringfold.internal.TotalRow.verify|verify} messages.
             * @param message TotalRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ITotalRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TotalRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TotalRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.TotalRow;
        }

        /** Properties of a ConsumedStream. */
        interface IConsumedStream {

            /** ConsumedStream nextRevision */
            nextRevision?: (number|undefined);

            /** ConsumedStream waiting */
            waiting?: (ringfold.internal.ConsumedStream.IWaiting|undefined);

            /** ConsumedStream state */
            state?: (Uint8Array|undefined);

            /** ConsumedStream timers */
            timers?: (ringfold.internal.ConsumedStream.ITimer[]|undefined);

            /** ConsumedStream writes */
            writes?: (Uint8Array[]|undefined);

            /** ConsumedStream parked */
            parked?: (ringfold.internal.ConsumedStream.IParked[]|undefined);

            /** ConsumedStream writesOf */
            writesOf?: (ringfold.internal.ConsumedStream.IParked|undefined);
        }

        /** Represents a ConsumedStream. */
        class ConsumedStream implements IConsumedStream {

            /**
             * Constructs a new ConsumedStream.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IConsumedStream);

            /** ConsumedStream nextRevision. */
            public nextRevision: number;

            /** ConsumedStream waiting. */
            public waiting: ringfold.internal.ConsumedStream.Waiting;

            /** ConsumedStream state. */
            public state: Uint8Array;

            /** ConsumedStream timers. */
            public timers: ringfold.internal.ConsumedStream.Timer[];

            /** ConsumedStream writes. */
            public writes: Uint8Array[];

            /** ConsumedStream parked. */
            public parked: ringfold.internal.ConsumedStream.Parked[];

            /** ConsumedStream writesOf. */
            public writesOf: ringfold.internal.ConsumedStream.Parked;

            /**
             * Encodes the specified ConsumedStream message. Does not implicitly {@link ringfold.internal.ConsumedStream.verify|verify} messages.
             * @param message ConsumedStream message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IConsumedStream, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConsumedStream message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConsumedStream
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConsumedStream;
        }

        namespace ConsumedStream {

            /** Properties of a Waiting. */
            interface IWaiting {

                /** Waiting attempts */
                attempts?: (number|undefined);

                /** Waiting message */
                message?: (string|undefined);

                /** Waiting retryAtMs */
                retryAtMs?: (number|undefined);
            }

            /** Represents a Waiting. */
            class Waiting implements IWaiting {

                /**
                 * Constructs a new Waiting.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ConsumedStream.IWaiting);

                /** Waiting attempts. */
                public attempts: number;

                /** Waiting message. */
                public message: string;

                /** Waiting retryAtMs. */
                public retryAtMs: number;

                /**
                 * Encodes the specified Waiting message. Does not implicitly {@link ringfold.internal.ConsumedStream.Waiting.verify|verify} messages.
                 * @param message Waiting message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ConsumedStream.IWaiting, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Waiting message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Waiting
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConsumedStream.Waiting;
            }

            /** Properties of a Timer. */
            interface ITimer {

                /** Timer name */
                name?: (string|undefined);

                /** Timer data */
                data?: (Uint8Array|undefined);

                /** Timer dueAtMs */
                dueAtMs?: (number|undefined);

                /** Timer key */
                key?: (string|undefined);

                /** Timer chain */
                chain?: (string[]|undefined);

                /** Timer attempts */
                attempts?: (number|undefined);

                /** Timer message */
                message?: (string|undefined);
            }

            /** Represents a Timer. */
            class Timer implements ITimer {

                /**
                 * Constructs a new Timer.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ConsumedStream.ITimer);

                /** Timer name. */
                public name: string;

                /** Timer data. */
                public data: Uint8Array;

                /** Timer dueAtMs. */
                public dueAtMs: number;

                /** Timer key. */
                public key: string;

                /** Timer chain. */
                public chain: string[];

                /** Timer attempts. */
                public attempts: number;

                /** Timer message. */
                public message: string;

                /**
                 * Encodes the specified Timer message. Does not implicitly {@link ringfold.internal.ConsumedStream.Timer.verify|verify} messages.
                 * @param message Timer message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ConsumedStream.ITimer, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Timer message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Timer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConsumedStream.Timer;
            }

            /** Properties of a Parked. */
            interface IParked {

                /** Parked revision */
                revision?: (number|undefined);

                /** Parked timer */
                timer?: (ringfold.internal.ConsumedStream.ITimer|undefined);

                /** Parked attempts */
                attempts?: (number|undefined);

                /** Parked message */
                message?: (string|undefined);

                /** Parked isDue */
                isDue?: (boolean|undefined);

                /** Parked writes */
                writes?: (Uint8Array[]|undefined);
            }

            /** Represents a Parked. */
            class Parked implements IParked {

                /**
                 * Constructs a new Parked.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ConsumedStream.IParked);

                /** Parked revision. */
                public revision: number;

                /** Parked timer. */
                public timer: ringfold.internal.ConsumedStream.Timer;

                /** Parked attempts. */
                public attempts: number;

                /** Parked message. */
                public message: string;

                /** Parked isDue. */
                public isDue: boolean;

                /** Parked writes. */
                public writes: Uint8Array[];

                /**
                 * Encodes the specified Parked message. Does not implicitly {@link ringfold.internal.ConsumedStream.Parked.verify|verify} messages.
                 * @param message Parked message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ConsumedStream.IParked, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Parked message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Parked
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConsumedStream.Parked;
            }
        }

        /** Properties of a CustomerKeysRow. */
        interface ICustomerKeysRow {

            /** CustomerKeysRow keys */
            keys?: (Uint8Array[]|undefined);
        }

        /** Represents a CustomerKeysRow. */
        class CustomerKeysRow implements ICustomerKeysRow {

            /**
             * Constructs a new CustomerKeysRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICustomerKeysRow);

            /** CustomerKeysRow keys. */
            public keys: Uint8Array[];

            /**
             * Encodes the specified CustomerKeysRow message. Does not implicitly {@link ringfold.internal.CustomerKeysRow.verify|verify} messages.
             * @param message CustomerKeysRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICustomerKeysRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CustomerKeysRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CustomerKeysRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CustomerKeysRow;
        }

        /** Properties of a TombstoneRow. */
        interface ITombstoneRow {

            /** TombstoneRow streams */
            streams?: (ringfold.internal.TombstoneRow.IStream[]|undefined);

            /** TombstoneRow customerRemovedIndex */
            customerRemovedIndex?: (number|undefined);

            /** TombstoneRow cuts */
            cuts?: (ringfold.internal.TombstoneRow.IStream[]|undefined);

            /** TombstoneRow customerRemovedVersion */
            customerRemovedVersion?: (number|undefined);
        }

        /** Represents a TombstoneRow. */
        class TombstoneRow implements ITombstoneRow {

            /**
             * Constructs a new TombstoneRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ITombstoneRow);

            /** TombstoneRow streams. */
            public streams: ringfold.internal.TombstoneRow.Stream[];

            /** TombstoneRow customerRemovedIndex. */
            public customerRemovedIndex: number;

            /** TombstoneRow cuts. */
            public cuts: ringfold.internal.TombstoneRow.Stream[];

            /** TombstoneRow customerRemovedVersion. */
            public customerRemovedVersion: number;

            /**
             * Encodes the specified TombstoneRow message. Does not implicitly {@link ringfold.internal.TombstoneRow.verify|verify} messages.
             * @param message TombstoneRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ITombstoneRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TombstoneRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TombstoneRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.TombstoneRow;
        }

        namespace TombstoneRow {

            /** Properties of a Stream. */
            interface IStream {

                /** Stream aggregateType */
                aggregateType?: (string|undefined);

                /** Stream lastRevision */
                lastRevision?: (number|undefined);

                /** Stream lastRecordedAtMs */
                lastRecordedAtMs?: (number|undefined);

                /** Stream index */
                index?: (number|undefined);

                /** Stream audit */
                audit?: (ringfold.v1.IRemovalAudit|undefined);

                /** Stream originIndex */
                originIndex?: (number|undefined);
            }

            /** Represents a Stream. */
            class Stream implements IStream {

                /**
                 * Constructs a new Stream.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.TombstoneRow.IStream);

                /** Stream aggregateType. */
                public aggregateType: string;

                /** Stream lastRevision. */
                public lastRevision: number;

                /** Stream lastRecordedAtMs. */
                public lastRecordedAtMs: number;

                /** Stream index. */
                public index: number;

                /** Stream audit. */
                public audit: ringfold.v1.RemovalAudit;

                /** Stream originIndex. */
                public originIndex: number;

                /**
                 * Encodes the specified Stream message. Does not implicitly {@link ringfold.internal.TombstoneRow.Stream.verify|verify} messages.
                 * @param message Stream message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.TombstoneRow.IStream, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Stream message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Stream
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.TombstoneRow.Stream;
            }
        }

        /** Properties of an AppendIdRow. */
        interface IAppendIdRow {

            /** AppendIdRow firstRevision */
            firstRevision?: (number|undefined);

            /** AppendIdRow lastRevision */
            lastRevision?: (number|undefined);

            /** AppendIdRow index */
            index?: (number|undefined);

            /** AppendIdRow requestDigest */
            requestDigest?: (Uint8Array|undefined);

            /** AppendIdRow beganStream */
            beganStream?: (boolean|undefined);

            /** AppendIdRow hasNoEvents */
            hasNoEvents?: (boolean|undefined);

            /** AppendIdRow valueVersion */
            valueVersion?: (number|undefined);
        }

        /** Represents an AppendIdRow. */
        class AppendIdRow implements IAppendIdRow {

            /**
             * Constructs a new AppendIdRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IAppendIdRow);

            /** AppendIdRow firstRevision. */
            public firstRevision: number;

            /** AppendIdRow lastRevision. */
            public lastRevision: number;

            /** AppendIdRow index. */
            public index: number;

            /** AppendIdRow requestDigest. */
            public requestDigest: Uint8Array;

            /** AppendIdRow beganStream. */
            public beganStream: boolean;

            /** AppendIdRow hasNoEvents. */
            public hasNoEvents: boolean;

            /** AppendIdRow valueVersion. */
            public valueVersion: number;

            /**
             * Encodes the specified AppendIdRow message. Does not implicitly {@link ringfold.internal.AppendIdRow.verify|verify} messages.
             * @param message AppendIdRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IAppendIdRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendIdRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendIdRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.AppendIdRow;
        }

        /** Properties of a FoldedStateRow. */
        interface IFoldedStateRow {

            /** FoldedStateRow revision */
            revision?: (number|undefined);

            /** FoldedStateRow stateVersion */
            stateVersion?: (number|undefined);

            /** FoldedStateRow recordedAtMs */
            recordedAtMs?: (number|undefined);

            /** FoldedStateRow state */
            state?: (Uint8Array|undefined);
        }

        /** Represents a FoldedStateRow. */
        class FoldedStateRow implements IFoldedStateRow {

            /**
             * Constructs a new FoldedStateRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IFoldedStateRow);

            /** FoldedStateRow revision. */
            public revision: number;

            /** FoldedStateRow stateVersion. */
            public stateVersion: number;

            /** FoldedStateRow recordedAtMs. */
            public recordedAtMs: number;

            /** FoldedStateRow state. */
            public state: Uint8Array;

            /**
             * Encodes the specified FoldedStateRow message. Does not implicitly {@link ringfold.internal.FoldedStateRow.verify|verify} messages.
             * @param message FoldedStateRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IFoldedStateRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FoldedStateRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FoldedStateRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.FoldedStateRow;
        }

        /** Properties of an ErasureRow. */
        interface IErasureRow {

            /** ErasureRow lastRevision */
            lastRevision?: (number|undefined);

            /** ErasureRow index */
            index?: (number|undefined);
        }

        /** Represents an ErasureRow. */
        class ErasureRow implements IErasureRow {

            /**
             * Constructs a new ErasureRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IErasureRow);

            /** ErasureRow lastRevision. */
            public lastRevision: number;

            /** ErasureRow index. */
            public index: number;

            /**
             * Encodes the specified ErasureRow message. Does not implicitly {@link ringfold.internal.ErasureRow.verify|verify} messages.
             * @param message ErasureRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IErasureRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ErasureRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ErasureRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ErasureRow;
        }

        /** Properties of an AppliedRow. */
        interface IAppliedRow {

            /** AppliedRow index */
            index?: (number|undefined);

            /** AppliedRow term */
            term?: (number|undefined);

            /** AppliedRow appendIdsUntilMs */
            appendIdsUntilMs?: (number|undefined);
        }

        /** Represents an AppliedRow. */
        class AppliedRow implements IAppliedRow {

            /**
             * Constructs a new AppliedRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IAppliedRow);

            /** AppliedRow index. */
            public index: number;

            /** AppliedRow term. */
            public term: number;

            /** AppliedRow appendIdsUntilMs. */
            public appendIdsUntilMs: number;

            /**
             * Encodes the specified AppliedRow message. Does not implicitly {@link ringfold.internal.AppliedRow.verify|verify} messages.
             * @param message AppliedRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IAppliedRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppliedRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppliedRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.AppliedRow;
        }

        /** Properties of a QuarantineRow. */
        interface IQuarantineRow {

            /** QuarantineRow reason */
            reason?: (string|undefined);

            /** QuarantineRow sinceMs */
            sinceMs?: (number|undefined);
        }

        /** Represents a QuarantineRow. */
        class QuarantineRow implements IQuarantineRow {

            /**
             * Constructs a new QuarantineRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IQuarantineRow);

            /** QuarantineRow reason. */
            public reason: string;

            /** QuarantineRow sinceMs. */
            public sinceMs: number;

            /**
             * Encodes the specified QuarantineRow message. Does not implicitly {@link ringfold.internal.QuarantineRow.verify|verify} messages.
             * @param message QuarantineRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IQuarantineRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QuarantineRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns QuarantineRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.QuarantineRow;
        }

        /** Properties of an EntryRow. */
        interface IEntryRow {

            /** EntryRow term */
            term?: (number|undefined);

            /** EntryRow kind */
            kind?: (ringfold.internal.EntryKind|undefined);

            /** EntryRow payload */
            payload?: (Uint8Array|undefined);
        }

        /** Represents an EntryRow. */
        class EntryRow implements IEntryRow {

            /**
             * Constructs a new EntryRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IEntryRow);

            /** EntryRow term. */
            public term: number;

            /** EntryRow kind. */
            public kind: ringfold.internal.EntryKind;

            /** EntryRow payload. */
            public payload: Uint8Array;

            /**
             * Encodes the specified EntryRow message. Does not implicitly {@link ringfold.internal.EntryRow.verify|verify} messages.
             * @param message EntryRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IEntryRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EntryRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EntryRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.EntryRow;
        }

        /** EntryKind enum. */
        enum EntryKind {
            ENTRY_KIND_UNSPECIFIED = 0,
            ENTRY_KIND_COMMAND = 1,
            ENTRY_KIND_CONFIGURATION = 2,
            ENTRY_KIND_EMPTY = 3,
            ENTRY_KIND_MARK = 4
        }

        /** Properties of a HardStateRow. */
        interface IHardStateRow {

            /** HardStateRow term */
            term?: (number|undefined);

            /** HardStateRow votedFor */
            votedFor?: (number|undefined);

            /** HardStateRow logStartIndex */
            logStartIndex?: (number|undefined);

            /** HardStateRow logStartTerm */
            logStartTerm?: (number|undefined);
        }

        /** Represents a HardStateRow. */
        class HardStateRow implements IHardStateRow {

            /**
             * Constructs a new HardStateRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IHardStateRow);

            /** HardStateRow term. */
            public term: number;

            /** HardStateRow votedFor. */
            public votedFor: number;

            /** HardStateRow logStartIndex. */
            public logStartIndex: number;

            /** HardStateRow logStartTerm. */
            public logStartTerm: number;

            /**
             * Encodes the specified HardStateRow message. Does not implicitly {@link ringfold.internal.HardStateRow.verify|verify} messages.
             * @param message HardStateRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IHardStateRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HardStateRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns HardStateRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.HardStateRow;
        }

        /** Properties of a ConfigurationRow. */
        interface IConfigurationRow {

            /** ConfigurationRow replicas */
            replicas?: (ringfold.internal.ConfigurationRow.IReplica[]|undefined);

            /** ConfigurationRow nextReplicaId */
            nextReplicaId?: (number|undefined);
        }

        /** Represents a ConfigurationRow. */
        class ConfigurationRow implements IConfigurationRow {

            /**
             * Constructs a new ConfigurationRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IConfigurationRow);

            /** ConfigurationRow replicas. */
            public replicas: ringfold.internal.ConfigurationRow.Replica[];

            /** ConfigurationRow nextReplicaId. */
            public nextReplicaId: number;

            /**
             * Encodes the specified ConfigurationRow message. Does not implicitly {@link ringfold.internal.ConfigurationRow.verify|verify} messages.
             * @param message ConfigurationRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IConfigurationRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConfigurationRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConfigurationRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConfigurationRow;
        }

        namespace ConfigurationRow {

            /** Properties of a Replica. */
            interface IReplica {

                /** Replica id */
                id?: (number|undefined);

                /** Replica nodeId */
                nodeId?: (string|undefined);

                /** Replica isLearner */
                isLearner?: (boolean|undefined);
            }

            /** Represents a Replica. */
            class Replica implements IReplica {

                /**
                 * Constructs a new Replica.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.ConfigurationRow.IReplica);

                /** Replica id. */
                public id: number;

                /** Replica nodeId. */
                public nodeId: string;

                /** Replica isLearner. */
                public isLearner: boolean;

                /**
                 * Encodes the specified Replica message. Does not implicitly {@link ringfold.internal.ConfigurationRow.Replica.verify|verify} messages.
                 * @param message Replica message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.ConfigurationRow.IReplica, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Replica message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Replica
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ConfigurationRow.Replica;
            }
        }

        /** Properties of a ReplicaRow. */
        interface IReplicaRow {

            /** ReplicaRow slot */
            slot?: (number|undefined);

            /** ReplicaRow replicaId */
            replicaId?: (number|undefined);

            /** ReplicaRow removedReplicaId */
            removedReplicaId?: (number|undefined);
        }

        /** Represents a ReplicaRow. */
        class ReplicaRow implements IReplicaRow {

            /**
             * Constructs a new ReplicaRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IReplicaRow);

            /** ReplicaRow slot. */
            public slot: number;

            /** ReplicaRow replicaId. */
            public replicaId: number;

            /** ReplicaRow removedReplicaId. */
            public removedReplicaId: number;

            /**
             * Encodes the specified ReplicaRow message. Does not implicitly {@link ringfold.internal.ReplicaRow.verify|verify} messages.
             * @param message ReplicaRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IReplicaRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicaRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReplicaRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ReplicaRow;
        }

        /** Properties of a SlotsRow. */
        interface ISlotsRow {

            /** SlotsRow nextSlot */
            nextSlot?: (number|undefined);

            /** SlotsRow discardedSlots */
            discardedSlots?: (number[]|undefined);
        }

        /** Represents a SlotsRow. */
        class SlotsRow implements ISlotsRow {

            /**
             * Constructs a new SlotsRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISlotsRow);

            /** SlotsRow nextSlot. */
            public nextSlot: number;

            /** SlotsRow discardedSlots. */
            public discardedSlots: number[];

            /**
             * Encodes the specified SlotsRow message. Does not implicitly {@link ringfold.internal.SlotsRow.verify|verify} messages.
             * @param message SlotsRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISlotsRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SlotsRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SlotsRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SlotsRow;
        }

        /** Properties of a FoundingRow. */
        interface IFoundingRow {

            /** FoundingRow clusterId */
            clusterId?: (string|undefined);

            /** FoundingRow nodeId */
            nodeId?: (string|undefined);

            /** FoundingRow partitionCount */
            partitionCount?: (number|undefined);

            /** FoundingRow foundedAtMs */
            foundedAtMs?: (number|undefined);

            /** FoundingRow isRemoved */
            isRemoved?: (boolean|undefined);
        }

        /** Represents a FoundingRow. */
        class FoundingRow implements IFoundingRow {

            /**
             * Constructs a new FoundingRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IFoundingRow);

            /** FoundingRow clusterId. */
            public clusterId: string;

            /** FoundingRow nodeId. */
            public nodeId: string;

            /** FoundingRow partitionCount. */
            public partitionCount: number;

            /** FoundingRow foundedAtMs. */
            public foundedAtMs: number;

            /** FoundingRow isRemoved. */
            public isRemoved: boolean;

            /**
             * Encodes the specified FoundingRow message. Does not implicitly {@link ringfold.internal.FoundingRow.verify|verify} messages.
             * @param message FoundingRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IFoundingRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FoundingRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FoundingRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.FoundingRow;
        }

        /** Properties of a SessionToken. */
        interface ISessionToken {

            /** SessionToken clusterId */
            clusterId?: (string|undefined);

            /** SessionToken partition */
            partition?: (number|undefined);

            /** SessionToken generation */
            generation?: (number|undefined);

            /** SessionToken index */
            index?: (number|undefined);

            /** SessionToken mark */
            mark?: (number|undefined);

            /** SessionToken rangeStart */
            rangeStart?: (number|undefined);

            /** SessionToken rangeEnd */
            rangeEnd?: (number|undefined);
        }

        /** Represents a SessionToken. */
        class SessionToken implements ISessionToken {

            /**
             * Constructs a new SessionToken.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISessionToken);

            /** SessionToken clusterId. */
            public clusterId: string;

            /** SessionToken partition. */
            public partition: number;

            /** SessionToken generation. */
            public generation: number;

            /** SessionToken index. */
            public index: number;

            /** SessionToken mark. */
            public mark: number;

            /** SessionToken rangeStart. */
            public rangeStart: number;

            /** SessionToken rangeEnd. */
            public rangeEnd: number;

            /**
             * Encodes the specified SessionToken message. Does not implicitly {@link ringfold.internal.SessionToken.verify|verify} messages.
             * @param message SessionToken message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISessionToken, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SessionToken message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SessionToken
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SessionToken;
        }

        /** Properties of a Cursor. */
        interface ICursor {

            /** Cursor fromIndex */
            fromIndex?: (number|undefined);

            /** Cursor sentEvents */
            sentEvents?: (number|undefined);

            /** Cursor toIndex */
            toIndex?: (number|undefined);

            /** Cursor customerId */
            customerId?: (string|undefined);

            /** Cursor aggregateType */
            aggregateType?: (string|undefined);

            /** Cursor revision */
            revision?: (number|undefined);

            /** Cursor appliedIndexMin */
            appliedIndexMin?: (number|undefined);

            /** Cursor mark */
            mark?: (number|undefined);

            /** Cursor rangeStart */
            rangeStart?: (number|null|undefined);

            /** Cursor rangeEnd */
            rangeEnd?: (number|undefined);

            /** Cursor removalKey */
            removalKey?: (Uint8Array|undefined);

            /** Cursor inherited */
            inherited?: (ringfold.internal.ICursor[]|undefined);
        }

        /** Represents a Cursor. */
        class Cursor implements ICursor {

            /**
             * Constructs a new Cursor.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICursor);

            /** Cursor fromIndex. */
            public fromIndex: number;

            /** Cursor sentEvents. */
            public sentEvents: number;

            /** Cursor toIndex. */
            public toIndex: number;

            /** Cursor customerId. */
            public customerId: string;

            /** Cursor aggregateType. */
            public aggregateType: string;

            /** Cursor revision. */
            public revision: number;

            /** Cursor appliedIndexMin. */
            public appliedIndexMin: number;

            /** Cursor mark. */
            public mark: number;

            /** Cursor rangeStart. */
            public rangeStart: (number|null);

            /** Cursor rangeEnd. */
            public rangeEnd: number;

            /** Cursor removalKey. */
            public removalKey: Uint8Array;

            /** Cursor inherited. */
            public inherited: ringfold.internal.Cursor[];

            /**
             * Encodes the specified Cursor message. Does not implicitly {@link ringfold.internal.Cursor.verify|verify} messages.
             * @param message Cursor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICursor, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Cursor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Cursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Cursor;
        }

        /** Properties of an ExportCursor. */
        interface IExportCursor {

            /** ExportCursor partition */
            partition?: (number|undefined);

            /** ExportCursor commit */
            commit?: (Uint8Array|undefined);

            /** ExportCursor tombstone */
            tombstone?: (Uint8Array|undefined);

            /** ExportCursor value */
            value?: (Uint8Array|undefined);

            /** ExportCursor appendId */
            appendId?: (Uint8Array|undefined);
        }

        /** Represents an ExportCursor. */
        class ExportCursor implements IExportCursor {

            /**
             * Constructs a new ExportCursor.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IExportCursor);

            /** ExportCursor partition. */
            public partition: number;

            /** ExportCursor commit. */
            public commit: Uint8Array;

            /** ExportCursor tombstone. */
            public tombstone: Uint8Array;

            /** ExportCursor value. */
            public value: Uint8Array;

            /** ExportCursor appendId. */
            public appendId: Uint8Array;

            /**
             * Encodes the specified ExportCursor message. Does not implicitly {@link ringfold.internal.ExportCursor.verify|verify} messages.
             * @param message ExportCursor message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IExportCursor, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExportCursor message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExportCursor
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.ExportCursor;
        }

        /** Properties of a Checkpoint. */
        interface ICheckpoint {

            /** Checkpoint format */
            format?: (number|undefined);

            /** Checkpoint clusterId */
            clusterId?: (string|undefined);

            /** Checkpoint parts */
            parts?: (ringfold.internal.Checkpoint.IPart[]|undefined);

            /** Checkpoint remaining */
            remaining?: (number|null|undefined);
        }

        /** Represents a Checkpoint. */
        class Checkpoint implements ICheckpoint {

            /**
             * Constructs a new Checkpoint.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICheckpoint);

            /** Checkpoint format. */
            public format: number;

            /** Checkpoint clusterId. */
            public clusterId: string;

            /** Checkpoint parts. */
            public parts: ringfold.internal.Checkpoint.Part[];

            /** Checkpoint remaining. */
            public remaining: (number|null);

            /**
             * Encodes the specified Checkpoint message. Does not implicitly {@link ringfold.internal.Checkpoint.verify|verify} messages.
             * @param message Checkpoint message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICheckpoint, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Checkpoint message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Checkpoint
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Checkpoint;
        }

        namespace Checkpoint {

            /** Properties of a Part. */
            interface IPart {

                /** Part partition */
                partition?: (number|undefined);

                /** Part cursor */
                cursor?: (Uint8Array|undefined);
            }

            /** Represents a Part. */
            class Part implements IPart {

                /**
                 * Constructs a new Part.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.internal.Checkpoint.IPart);

                /** Part partition. */
                public partition: number;

                /** Part cursor. */
                public cursor: Uint8Array;

                /**
                 * Encodes the specified Part message. Does not implicitly {@link ringfold.internal.Checkpoint.Part.verify|verify} messages.
                 * @param message Part message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.internal.Checkpoint.IPart, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Part message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Part
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.Checkpoint.Part;
            }
        }

        /** Properties of a CursorTable. */
        interface ICursorTable {

            /** CursorTable unit */
            unit?: (number|undefined);

            /** CursorTable base */
            base?: (number|undefined);

            /** CursorTable offsets */
            offsets?: (number[]|undefined);

            /** CursorTable widths */
            widths?: (number[]|undefined);

            /** CursorTable widthPlaces */
            widthPlaces?: (number[]|undefined);

            /** CursorTable inheritedGaps */
            inheritedGaps?: (number[]|undefined);

            /** CursorTable inheritedWidths */
            inheritedWidths?: (number[]|undefined);

            /** CursorTable inheritedIndexes */
            inheritedIndexes?: (number[]|undefined);
        }

        /** Represents a CursorTable. */
        class CursorTable implements ICursorTable {

            /**
             * Constructs a new CursorTable.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ICursorTable);

            /** CursorTable unit. */
            public unit: number;

            /** CursorTable base. */
            public base: number;

            /** CursorTable offsets. */
            public offsets: number[];

            /** CursorTable widths. */
            public widths: number[];

            /** CursorTable widthPlaces. */
            public widthPlaces: number[];

            /** CursorTable inheritedGaps. */
            public inheritedGaps: number[];

            /** CursorTable inheritedWidths. */
            public inheritedWidths: number[];

            /** CursorTable inheritedIndexes. */
            public inheritedIndexes: number[];

            /**
             * Encodes the specified CursorTable message. Does not implicitly {@link ringfold.internal.CursorTable.verify|verify} messages.
             * @param message CursorTable message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ICursorTable, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CursorTable message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CursorTable
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.CursorTable;
        }

        /** Properties of a RangeRow. */
        interface IRangeRow {

            /** RangeRow start */
            start?: (number|undefined);

            /** RangeRow end */
            end?: (number|undefined);

            /** RangeRow index */
            index?: (number|undefined);

            /** RangeRow splitOff */
            splitOff?: (ringfold.internal.ISplitOff|undefined);
        }

        /** Represents a RangeRow. */
        class RangeRow implements IRangeRow {

            /**
             * Constructs a new RangeRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.IRangeRow);

            /** RangeRow start. */
            public start: number;

            /** RangeRow end. */
            public end: number;

            /** RangeRow index. */
            public index: number;

            /** RangeRow splitOff. */
            public splitOff: ringfold.internal.SplitOff;

            /**
             * Encodes the specified RangeRow message. Does not implicitly {@link ringfold.internal.RangeRow.verify|verify} messages.
             * @param message RangeRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.IRangeRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RangeRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RangeRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.RangeRow;
        }

        /** Properties of a SplitOff. */
        interface ISplitOff {

            /** SplitOff child */
            child?: (number|undefined);

            /** SplitOff term */
            term?: (number|undefined);

            /** SplitOff leader */
            leader?: (number|undefined);

            /** SplitOff configuration */
            configuration?: (ringfold.internal.IConfigurationRow|undefined);

            /** SplitOff rangeEnd */
            rangeEnd?: (number|undefined);
        }

        /** Represents a SplitOff. */
        class SplitOff implements ISplitOff {

            /**
             * Constructs a new SplitOff.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISplitOff);

            /** SplitOff child. */
            public child: number;

            /** SplitOff term. */
            public term: number;

            /** SplitOff leader. */
            public leader: number;

            /** SplitOff configuration. */
            public configuration: ringfold.internal.ConfigurationRow;

            /** SplitOff rangeEnd. */
            public rangeEnd: number;

            /**
             * Encodes the specified SplitOff message. Does not implicitly {@link ringfold.internal.SplitOff.verify|verify} messages.
             * @param message SplitOff message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISplitOff, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitOff message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SplitOff
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SplitOff;
        }

        /** Properties of a SplitCopyRow. */
        interface ISplitCopyRow {

            /** SplitCopyRow child */
            child?: (number|undefined);

            /** SplitCopyRow atHash */
            atHash?: (number|undefined);

            /** SplitCopyRow slot */
            slot?: (number|undefined);
        }

        /** Represents a SplitCopyRow. */
        class SplitCopyRow implements ISplitCopyRow {

            /**
             * Constructs a new SplitCopyRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.internal.ISplitCopyRow);

            /** SplitCopyRow child. */
            public child: number;

            /** SplitCopyRow atHash. */
            public atHash: number;

            /** SplitCopyRow slot. */
            public slot: number;

            /**
             * Encodes the specified SplitCopyRow message. Does not implicitly {@link ringfold.internal.SplitCopyRow.verify|verify} messages.
             * @param message SplitCopyRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.internal.ISplitCopyRow, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitCopyRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SplitCopyRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.internal.SplitCopyRow;
        }
    }

    /** Namespace v1. */
    namespace v1 {

        /** MemberStatus enum. */
        enum MemberStatus {
            MEMBER_STATUS_UNSPECIFIED = 0,
            MEMBER_STATUS_ACTIVE = 1,
            MEMBER_STATUS_DRAINING = 2,
            MEMBER_STATUS_DEAD = 3,
            MEMBER_STATUS_REMOVED = 4
        }

        /** MemberHealth enum. */
        enum MemberHealth {
            MEMBER_HEALTH_UNKNOWN = 0,
            MEMBER_HEALTH_ALIVE = 1,
            MEMBER_HEALTH_SUSPECT = 2,
            MEMBER_HEALTH_FAILED = 3,
            MEMBER_HEALTH_LEFT = 4
        }

        /** Properties of a MemberAddresses. */
        interface IMemberAddresses {

            /** MemberAddresses client */
            client?: (string|undefined);

            /** MemberAddresses control */
            control?: (string|undefined);

            /** MemberAddresses peer */
            peer?: (string|undefined);
        }

        /** Represents a MemberAddresses. */
        class MemberAddresses implements IMemberAddresses {

            /**
             * Constructs a new MemberAddresses.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IMemberAddresses);

            /** MemberAddresses client. */
            public client: string;

            /** MemberAddresses control. */
            public control: string;

            /** MemberAddresses peer. */
            public peer: string;

            /**
             * Encodes the specified MemberAddresses message. Does not implicitly {@link ringfold.v1.MemberAddresses.verify|verify} messages.
             * @param message MemberAddresses message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IMemberAddresses, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberAddresses message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MemberAddresses
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.MemberAddresses;
        }

        /** Properties of a Member. */
        interface IMember {

            /** Member nodeId */
            nodeId?: (string|undefined);

            /** Member addresses */
            addresses?: (ringfold.v1.IMemberAddresses|undefined);

            /** Member zone */
            zone?: (string|undefined);

            /** Member status */
            status?: (ringfold.v1.MemberStatus|undefined);

            /** Member health */
            health?: (ringfold.v1.MemberHealth|undefined);

            /** Member leaders */
            leaders?: (number|undefined);

            /** Member replicas */
            replicas?: (number|undefined);

            /** Member featureLevelMax */
            featureLevelMax?: (number|undefined);
        }

        /** Represents a Member. */
        class Member implements IMember {

            /**
             * Constructs a new Member.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IMember);

            /** Member nodeId. */
            public nodeId: string;

            /** Member addresses. */
            public addresses: ringfold.v1.MemberAddresses;

            /** Member zone. */
            public zone: string;

            /** Member status. */
            public status: ringfold.v1.MemberStatus;

            /** Member health. */
            public health: ringfold.v1.MemberHealth;

            /** Member leaders. */
            public leaders: number;

            /** Member replicas. */
            public replicas: number;

            /** Member featureLevelMax. */
            public featureLevelMax: number;

            /**
             * Encodes the specified Member message. Does not implicitly {@link ringfold.v1.Member.verify|verify} messages.
             * @param message Member message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IMember, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Member message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Member
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Member;
        }

        /** ReplicaRole enum. */
        enum ReplicaRole {
            REPLICA_ROLE_UNSPECIFIED = 0,
            REPLICA_ROLE_VOTER = 1,
            REPLICA_ROLE_LEARNER = 2
        }

        /** Properties of a PartitionReplica. */
        interface IPartitionReplica {

            /** PartitionReplica nodeId */
            nodeId?: (string|undefined);

            /** PartitionReplica replicaId */
            replicaId?: (number|undefined);

            /** PartitionReplica role */
            role?: (ringfold.v1.ReplicaRole|undefined);
        }

        /** Represents a PartitionReplica. */
        class PartitionReplica implements IPartitionReplica {

            /**
             * Constructs a new PartitionReplica.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IPartitionReplica);

            /** PartitionReplica nodeId. */
            public nodeId: string;

            /** PartitionReplica replicaId. */
            public replicaId: number;

            /** PartitionReplica role. */
            public role: ringfold.v1.ReplicaRole;

            /**
             * Encodes the specified PartitionReplica message. Does not implicitly {@link ringfold.v1.PartitionReplica.verify|verify} messages.
             * @param message PartitionReplica message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IPartitionReplica, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PartitionReplica message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PartitionReplica
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.PartitionReplica;
        }

        /** Properties of a Partition. */
        interface IPartition {

            /** Partition partition */
            partition?: (number|undefined);

            /** Partition start */
            start?: (number|undefined);

            /** Partition end */
            end?: (number|undefined);

            /** Partition leaderNodeId */
            leaderNodeId?: (string|null|undefined);

            /** Partition term */
            term?: (number|undefined);

            /** Partition configurationIndex */
            configurationIndex?: (number|undefined);

            /** Partition replicas */
            replicas?: (ringfold.v1.IPartitionReplica[]|undefined);

            /** Partition placement */
            placement?: (string[]|undefined);
        }

        /** Represents a Partition. */
        class Partition implements IPartition {

            /**
             * Constructs a new Partition.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IPartition);

            /** Partition partition. */
            public partition: number;

            /** Partition start. */
            public start: number;

            /** Partition end. */
            public end: number;

            /** Partition leaderNodeId. */
            public leaderNodeId: (string|null);

            /** Partition term. */
            public term: number;

            /** Partition configurationIndex. */
            public configurationIndex: number;

            /** Partition replicas. */
            public replicas: ringfold.v1.PartitionReplica[];

            /** Partition placement. */
            public placement: string[];

            /**
             * Encodes the specified Partition message. Does not implicitly {@link ringfold.v1.Partition.verify|verify} messages.
             * @param message Partition message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IPartition, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Partition message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Partition
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Partition;
        }

        /** Properties of a ListMembersRequest. */
        interface IListMembersRequest {
        }

        /** Represents a ListMembersRequest. */
        class ListMembersRequest implements IListMembersRequest {

            /**
             * Constructs a new ListMembersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListMembersRequest);

            /**
             * Encodes the specified ListMembersRequest message. Does not implicitly {@link ringfold.v1.ListMembersRequest.verify|verify} messages.
             * @param message ListMembersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListMembersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListMembersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListMembersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListMembersRequest;
        }

        /** Properties of a ListMembersResponse. */
        interface IListMembersResponse {

            /** ListMembersResponse clusterId */
            clusterId?: (string|undefined);

            /** ListMembersResponse nodeId */
            nodeId?: (string|undefined);

            /** ListMembersResponse version */
            version?: (number|undefined);

            /** ListMembersResponse replicationFactor */
            replicationFactor?: (number|undefined);

            /** ListMembersResponse members */
            members?: (ringfold.v1.IMember[]|undefined);

            /** ListMembersResponse featureLevel */
            featureLevel?: (number|undefined);

            /** ListMembersResponse lastBackup */
            lastBackup?: (ringfold.v1.IRecordedBackup|undefined);

            /** ListMembersResponse lastBackupAgeMs */
            lastBackupAgeMs?: (number|undefined);
        }

        /** Represents a ListMembersResponse. */
        class ListMembersResponse implements IListMembersResponse {

            /**
             * Constructs a new ListMembersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListMembersResponse);

            /** ListMembersResponse clusterId. */
            public clusterId: string;

            /** ListMembersResponse nodeId. */
            public nodeId: string;

            /** ListMembersResponse version. */
            public version: number;

            /** ListMembersResponse replicationFactor. */
            public replicationFactor: number;

            /** ListMembersResponse members. */
            public members: ringfold.v1.Member[];

            /** ListMembersResponse featureLevel. */
            public featureLevel: number;

            /** ListMembersResponse lastBackup. */
            public lastBackup: ringfold.v1.RecordedBackup;

            /** ListMembersResponse lastBackupAgeMs. */
            public lastBackupAgeMs: number;

            /**
             * Encodes the specified ListMembersResponse message. Does not implicitly {@link ringfold.v1.ListMembersResponse.verify|verify} messages.
             * @param message ListMembersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListMembersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListMembersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListMembersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListMembersResponse;
        }

        /** Properties of a ListPartitionsRequest. */
        interface IListPartitionsRequest {
        }

        /** Represents a ListPartitionsRequest. */
        class ListPartitionsRequest implements IListPartitionsRequest {

            /**
             * Constructs a new ListPartitionsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListPartitionsRequest);

            /**
             * Encodes the specified ListPartitionsRequest message. Does not implicitly {@link ringfold.v1.ListPartitionsRequest.verify|verify} messages.
             * @param message ListPartitionsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListPartitionsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListPartitionsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListPartitionsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListPartitionsRequest;
        }

        /** Properties of a ListPartitionsResponse. */
        interface IListPartitionsResponse {

            /** ListPartitionsResponse clusterId */
            clusterId?: (string|undefined);

            /** ListPartitionsResponse nodeId */
            nodeId?: (string|undefined);

            /** ListPartitionsResponse version */
            version?: (number|undefined);

            /** ListPartitionsResponse replicationFactor */
            replicationFactor?: (number|undefined);

            /** ListPartitionsResponse partitions */
            partitions?: (ringfold.v1.IPartition[]|undefined);
        }

        /** Represents a ListPartitionsResponse. */
        class ListPartitionsResponse implements IListPartitionsResponse {

            /**
             * Constructs a new ListPartitionsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListPartitionsResponse);

            /** ListPartitionsResponse clusterId. */
            public clusterId: string;

            /** ListPartitionsResponse nodeId. */
            public nodeId: string;

            /** ListPartitionsResponse version. */
            public version: number;

            /** ListPartitionsResponse replicationFactor. */
            public replicationFactor: number;

            /** ListPartitionsResponse partitions. */
            public partitions: ringfold.v1.Partition[];

            /**
             * Encodes the specified ListPartitionsResponse message. Does not implicitly {@link ringfold.v1.ListPartitionsResponse.verify|verify} messages.
             * @param message ListPartitionsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListPartitionsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListPartitionsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListPartitionsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListPartitionsResponse;
        }

        /** Properties of a DescribeNodeRequest. */
        interface IDescribeNodeRequest {

            /** DescribeNodeRequest nodeId */
            nodeId?: (string|undefined);
        }

        /** Represents a DescribeNodeRequest. */
        class DescribeNodeRequest implements IDescribeNodeRequest {

            /**
             * Constructs a new DescribeNodeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDescribeNodeRequest);

            /** DescribeNodeRequest nodeId. */
            public nodeId: string;

            /**
             * Encodes the specified DescribeNodeRequest message. Does not implicitly {@link ringfold.v1.DescribeNodeRequest.verify|verify} messages.
             * @param message DescribeNodeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDescribeNodeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeNodeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DescribeNodeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DescribeNodeRequest;
        }

        /** Properties of a ReplicaStatus. */
        interface IReplicaStatus {

            /** ReplicaStatus partition */
            partition?: (number|undefined);

            /** ReplicaStatus replicaId */
            replicaId?: (number|undefined);

            /** ReplicaStatus role */
            role?: (ringfold.v1.ReplicaStatus.Role|undefined);

            /** ReplicaStatus term */
            term?: (number|undefined);

            /** ReplicaStatus commitIndex */
            commitIndex?: (number|undefined);

            /** ReplicaStatus appliedIndex */
            appliedIndex?: (number|undefined);

            /** ReplicaStatus lagEntries */
            lagEntries?: (number|undefined);

            /** ReplicaStatus problem */
            problem?: (string|undefined);

            /** ReplicaStatus sizeBytes */
            sizeBytes?: (number|undefined);

            /** ReplicaStatus operations */
            operations?: (number|undefined);

            /** ReplicaStatus isBeingRestored */
            isBeingRestored?: (boolean|undefined);
        }

        /** Represents a ReplicaStatus. */
        class ReplicaStatus implements IReplicaStatus {

            /**
             * Constructs a new ReplicaStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReplicaStatus);

            /** ReplicaStatus partition. */
            public partition: number;

            /** ReplicaStatus replicaId. */
            public replicaId: number;

            /** ReplicaStatus role. */
            public role: ringfold.v1.ReplicaStatus.Role;

            /** ReplicaStatus term. */
            public term: number;

            /** ReplicaStatus commitIndex. */
            public commitIndex: number;

            /** ReplicaStatus appliedIndex. */
            public appliedIndex: number;

            /** ReplicaStatus lagEntries. */
            public lagEntries: number;

            /** ReplicaStatus problem. */
            public problem: string;

            /** ReplicaStatus sizeBytes. */
            public sizeBytes: number;

            /** ReplicaStatus operations. */
            public operations: number;

            /** ReplicaStatus isBeingRestored. */
            public isBeingRestored: boolean;

            /**
             * Encodes the specified ReplicaStatus message. Does not implicitly {@link ringfold.v1.ReplicaStatus.verify|verify} messages.
             * @param message ReplicaStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReplicaStatus, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicaStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReplicaStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReplicaStatus;
        }

        namespace ReplicaStatus {

            /** Role enum. */
            enum Role {
                ROLE_UNSPECIFIED = 0,
                ROLE_LEADER = 1,
                ROLE_FOLLOWER = 2,
                ROLE_CANDIDATE = 3,
                ROLE_LEARNER = 4,
                ROLE_QUARANTINED = 5
            }
        }

        /** Properties of an AggregateModel. */
        interface IAggregateModel {

            /** AggregateModel type */
            type?: (string|undefined);

            /** AggregateModel stateVersion */
            stateVersion?: (number|undefined);

            /** AggregateModel events */
            events?: (ringfold.v1.IEventModel[]|undefined);

            /** AggregateModel indexes */
            indexes?: (ringfold.v1.IDerivedModel[]|undefined);

            /** AggregateModel projections */
            projections?: (ringfold.v1.IDerivedModel[]|undefined);

            /** AggregateModel stages */
            stages?: (ringfold.v1.IStageModel[]|undefined);
        }

        /** Represents an AggregateModel. */
        class AggregateModel implements IAggregateModel {

            /**
             * Constructs a new AggregateModel.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAggregateModel);

            /** AggregateModel type. */
            public type: string;

            /** AggregateModel stateVersion. */
            public stateVersion: number;

            /** AggregateModel events. */
            public events: ringfold.v1.EventModel[];

            /** AggregateModel indexes. */
            public indexes: ringfold.v1.DerivedModel[];

            /** AggregateModel projections. */
            public projections: ringfold.v1.DerivedModel[];

            /** AggregateModel stages. */
            public stages: ringfold.v1.StageModel[];

            /**
             * Encodes the specified AggregateModel message. Does not implicitly {@link ringfold.v1.AggregateModel.verify|verify} messages.
             * @param message AggregateModel message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAggregateModel, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AggregateModel message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AggregateModel
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AggregateModel;
        }

        /** Properties of a StageModel. */
        interface IStageModel {

            /** StageModel name */
            name?: (string|undefined);

            /** StageModel fingerprint */
            fingerprint?: (string|undefined);
        }

        /** Represents a StageModel. */
        class StageModel implements IStageModel {

            /**
             * Constructs a new StageModel.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IStageModel);

            /** StageModel name. */
            public name: string;

            /** StageModel fingerprint. */
            public fingerprint: string;

            /**
             * Encodes the specified StageModel message. Does not implicitly {@link ringfold.v1.StageModel.verify|verify} messages.
             * @param message StageModel message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IStageModel, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StageModel message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StageModel
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.StageModel;
        }

        /** Properties of a DerivedModel. */
        interface IDerivedModel {

            /** DerivedModel name */
            name?: (string|undefined);

            /** DerivedModel version */
            version?: (number|undefined);
        }

        /** Represents a DerivedModel. */
        class DerivedModel implements IDerivedModel {

            /**
             * Constructs a new DerivedModel.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDerivedModel);

            /** DerivedModel name. */
            public name: string;

            /** DerivedModel version. */
            public version: number;

            /**
             * Encodes the specified DerivedModel message. Does not implicitly {@link ringfold.v1.DerivedModel.verify|verify} messages.
             * @param message DerivedModel message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDerivedModel, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DerivedModel message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DerivedModel
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DerivedModel;
        }

        /** Properties of an EventModel. */
        interface IEventModel {

            /** EventModel type */
            type?: (string|undefined);

            /** EventModel version */
            version?: (number|undefined);
        }

        /** Represents an EventModel. */
        class EventModel implements IEventModel {

            /**
             * Constructs a new EventModel.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IEventModel);

            /** EventModel type. */
            public type: string;

            /** EventModel version. */
            public version: number;

            /**
             * Encodes the specified EventModel message. Does not implicitly {@link ringfold.v1.EventModel.verify|verify} messages.
             * @param message EventModel message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IEventModel, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EventModel message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EventModel
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.EventModel;
        }

        /** Properties of a DescribeNodeResponse. */
        interface IDescribeNodeResponse {

            /** DescribeNodeResponse nodeId */
            nodeId?: (string|undefined);

            /** DescribeNodeResponse clusterId */
            clusterId?: (string|undefined);

            /** DescribeNodeResponse softwareVersion */
            softwareVersion?: (string|undefined);

            /** DescribeNodeResponse replicas */
            replicas?: (ringfold.v1.IReplicaStatus[]|undefined);

            /** DescribeNodeResponse movesInProgress */
            movesInProgress?: (number|undefined);

            /** DescribeNodeResponse model */
            model?: (ringfold.v1.IAggregateModel[]|undefined);

            /** DescribeNodeResponse derived */
            derived?: (ringfold.v1.IDerivedStatus[]|undefined);

            /** DescribeNodeResponse portsLack */
            portsLack?: (string[]|undefined);

            /** DescribeNodeResponse consumers */
            consumers?: (ringfold.v1.IConsumerProgress[]|undefined);
        }

        /** Represents a DescribeNodeResponse. */
        class DescribeNodeResponse implements IDescribeNodeResponse {

            /**
             * Constructs a new DescribeNodeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDescribeNodeResponse);

            /** DescribeNodeResponse nodeId. */
            public nodeId: string;

            /** DescribeNodeResponse clusterId. */
            public clusterId: string;

            /** DescribeNodeResponse softwareVersion. */
            public softwareVersion: string;

            /** DescribeNodeResponse replicas. */
            public replicas: ringfold.v1.ReplicaStatus[];

            /** DescribeNodeResponse movesInProgress. */
            public movesInProgress: number;

            /** DescribeNodeResponse model. */
            public model: ringfold.v1.AggregateModel[];

            /** DescribeNodeResponse derived. */
            public derived: ringfold.v1.DerivedStatus[];

            /** DescribeNodeResponse portsLack. */
            public portsLack: string[];

            /** DescribeNodeResponse consumers. */
            public consumers: ringfold.v1.ConsumerProgress[];

            /**
             * Encodes the specified DescribeNodeResponse message. Does not implicitly {@link ringfold.v1.DescribeNodeResponse.verify|verify} messages.
             * @param message DescribeNodeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDescribeNodeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeNodeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DescribeNodeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DescribeNodeResponse;
        }

        /** Properties of a ConsumerProgress. */
        interface IConsumerProgress {

            /** ConsumerProgress name */
            name?: (string|undefined);

            /** ConsumerProgress processes */
            processes?: (number|undefined);

            /** ConsumerProgress appendsBehind */
            appendsBehind?: (number|undefined);

            /** ConsumerProgress behindMs */
            behindMs?: (number|undefined);

            /** ConsumerProgress waitingCount */
            waitingCount?: (number|undefined);

            /** ConsumerProgress parkedCount */
            parkedCount?: (number|undefined);
        }

        /** Represents a ConsumerProgress. */
        class ConsumerProgress implements IConsumerProgress {

            /**
             * Constructs a new ConsumerProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IConsumerProgress);

            /** ConsumerProgress name. */
            public name: string;

            /** ConsumerProgress processes. */
            public processes: number;

            /** ConsumerProgress appendsBehind. */
            public appendsBehind: number;

            /** ConsumerProgress behindMs. */
            public behindMs: number;

            /** ConsumerProgress waitingCount. */
            public waitingCount: number;

            /** ConsumerProgress parkedCount. */
            public parkedCount: number;

            /**
             * Encodes the specified ConsumerProgress message. Does not implicitly {@link ringfold.v1.ConsumerProgress.verify|verify} messages.
             * @param message ConsumerProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IConsumerProgress, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConsumerProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConsumerProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ConsumerProgress;
        }

        /** Properties of a DerivedStatus. */
        interface IDerivedStatus {

            /** DerivedStatus kind */
            kind?: (string|undefined);

            /** DerivedStatus name */
            name?: (string|undefined);

            /** DerivedStatus version */
            version?: (number|undefined);

            /** DerivedStatus partitions */
            partitions?: (number|undefined);

            /** DerivedStatus countedPercent */
            countedPercent?: (number|undefined);

            /** DerivedStatus failures */
            failures?: (number|undefined);

            /** DerivedStatus lastFailure */
            lastFailure?: (string|undefined);

            /** DerivedStatus isChanged */
            isChanged?: (boolean|undefined);

            /** DerivedStatus slowestMs */
            slowestMs?: (number|undefined);

            /** DerivedStatus clashes */
            clashes?: (number|undefined);

            /** DerivedStatus clashingKey */
            clashingKey?: (string|undefined);
        }

        /** Represents a DerivedStatus. */
        class DerivedStatus implements IDerivedStatus {

            /**
             * Constructs a new DerivedStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDerivedStatus);

            /** DerivedStatus kind. */
            public kind: string;

            /** DerivedStatus name. */
            public name: string;

            /** DerivedStatus version. */
            public version: number;

            /** DerivedStatus partitions. */
            public partitions: number;

            /** DerivedStatus countedPercent. */
            public countedPercent: number;

            /** DerivedStatus failures. */
            public failures: number;

            /** DerivedStatus lastFailure. */
            public lastFailure: string;

            /** DerivedStatus isChanged. */
            public isChanged: boolean;

            /** DerivedStatus slowestMs. */
            public slowestMs: number;

            /** DerivedStatus clashes. */
            public clashes: number;

            /** DerivedStatus clashingKey. */
            public clashingKey: string;

            /**
             * Encodes the specified DerivedStatus message. Does not implicitly {@link ringfold.v1.DerivedStatus.verify|verify} messages.
             * @param message DerivedStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDerivedStatus, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DerivedStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DerivedStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DerivedStatus;
        }

        /** Properties of a WatchTopologyRequest. */
        interface IWatchTopologyRequest {
        }

        /** Represents a WatchTopologyRequest. */
        class WatchTopologyRequest implements IWatchTopologyRequest {

            /**
             * Constructs a new WatchTopologyRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchTopologyRequest);

            /**
             * Encodes the specified WatchTopologyRequest message. Does not implicitly {@link ringfold.v1.WatchTopologyRequest.verify|verify} messages.
             * @param message WatchTopologyRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchTopologyRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchTopologyRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchTopologyRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchTopologyRequest;
        }

        /** Properties of a WatchTopologyResponse. */
        interface IWatchTopologyResponse {

            /** WatchTopologyResponse clusterId */
            clusterId?: (string|undefined);

            /** WatchTopologyResponse version */
            version?: (number|undefined);

            /** WatchTopologyResponse isComplete */
            isComplete?: (boolean|undefined);

            /** WatchTopologyResponse members */
            members?: (ringfold.v1.IMember[]|undefined);

            /** WatchTopologyResponse partitions */
            partitions?: (ringfold.v1.IPartition[]|undefined);
        }

        /** Represents a WatchTopologyResponse. */
        class WatchTopologyResponse implements IWatchTopologyResponse {

            /**
             * Constructs a new WatchTopologyResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchTopologyResponse);

            /** WatchTopologyResponse clusterId. */
            public clusterId: string;

            /** WatchTopologyResponse version. */
            public version: number;

            /** WatchTopologyResponse isComplete. */
            public isComplete: boolean;

            /** WatchTopologyResponse members. */
            public members: ringfold.v1.Member[];

            /** WatchTopologyResponse partitions. */
            public partitions: ringfold.v1.Partition[];

            /**
             * Encodes the specified WatchTopologyResponse message. Does not implicitly {@link ringfold.v1.WatchTopologyResponse.verify|verify} messages.
             * @param message WatchTopologyResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchTopologyResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchTopologyResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchTopologyResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchTopologyResponse;
        }

        /** Properties of a WatchMembersRequest. */
        interface IWatchMembersRequest {
        }

        /** Represents a WatchMembersRequest. */
        class WatchMembersRequest implements IWatchMembersRequest {

            /**
             * Constructs a new WatchMembersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchMembersRequest);

            /**
             * Encodes the specified WatchMembersRequest message. Does not implicitly {@link ringfold.v1.WatchMembersRequest.verify|verify} messages.
             * @param message WatchMembersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchMembersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchMembersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchMembersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchMembersRequest;
        }

        /** Properties of a WatchMembersResponse. */
        interface IWatchMembersResponse {

            /** WatchMembersResponse kind */
            kind?: (ringfold.v1.WatchMembersResponse.Kind|undefined);

            /** WatchMembersResponse member */
            member?: (ringfold.v1.IMember|undefined);
        }

        /** Represents a WatchMembersResponse. */
        class WatchMembersResponse implements IWatchMembersResponse {

            /**
             * Constructs a new WatchMembersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchMembersResponse);

            /** WatchMembersResponse kind. */
            public kind: ringfold.v1.WatchMembersResponse.Kind;

            /** WatchMembersResponse member. */
            public member: ringfold.v1.Member;

            /**
             * Encodes the specified WatchMembersResponse message. Does not implicitly {@link ringfold.v1.WatchMembersResponse.verify|verify} messages.
             * @param message WatchMembersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchMembersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchMembersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchMembersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchMembersResponse;
        }

        namespace WatchMembersResponse {

            /** Kind enum. */
            enum Kind {
                KIND_UNSPECIFIED = 0,
                KIND_JOINED = 1,
                KIND_LEFT = 2,
                KIND_FAILED = 3,
                KIND_REJOINED = 4
            }
        }

        /** Properties of a TransferLeaderRequest. */
        interface ITransferLeaderRequest {

            /** TransferLeaderRequest partition */
            partition?: (number|undefined);

            /** TransferLeaderRequest toNodeId */
            toNodeId?: (string|undefined);
        }

        /** Represents a TransferLeaderRequest. */
        class TransferLeaderRequest implements ITransferLeaderRequest {

            /**
             * Constructs a new TransferLeaderRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITransferLeaderRequest);

            /** TransferLeaderRequest partition. */
            public partition: number;

            /** TransferLeaderRequest toNodeId. */
            public toNodeId: string;

            /**
             * Encodes the specified TransferLeaderRequest message. Does not implicitly {@link ringfold.v1.TransferLeaderRequest.verify|verify} messages.
             * @param message TransferLeaderRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITransferLeaderRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeaderRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TransferLeaderRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.TransferLeaderRequest;
        }

        /** Properties of a TransferLeaderResponse. */
        interface ITransferLeaderResponse {
        }

        /** Represents a TransferLeaderResponse. */
        class TransferLeaderResponse implements ITransferLeaderResponse {

            /**
             * Constructs a new TransferLeaderResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITransferLeaderResponse);

            /**
             * Encodes the specified TransferLeaderResponse message. Does not implicitly {@link ringfold.v1.TransferLeaderResponse.verify|verify} messages.
             * @param message TransferLeaderResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITransferLeaderResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeaderResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TransferLeaderResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.TransferLeaderResponse;
        }

        /** Properties of a DrainRequest. */
        interface IDrainRequest {

            /** DrainRequest nodeId */
            nodeId?: (string|undefined);
        }

        /** Represents a DrainRequest. */
        class DrainRequest implements IDrainRequest {

            /**
             * Constructs a new DrainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDrainRequest);

            /** DrainRequest nodeId. */
            public nodeId: string;

            /**
             * Encodes the specified DrainRequest message. Does not implicitly {@link ringfold.v1.DrainRequest.verify|verify} messages.
             * @param message DrainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDrainRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DrainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DrainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DrainRequest;
        }

        /** Properties of a DrainResponse. */
        interface IDrainResponse {
        }

        /** Represents a DrainResponse. */
        class DrainResponse implements IDrainResponse {

            /**
             * Constructs a new DrainResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDrainResponse);

            /**
             * Encodes the specified DrainResponse message. Does not implicitly {@link ringfold.v1.DrainResponse.verify|verify} messages.
             * @param message DrainResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDrainResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DrainResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DrainResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.DrainResponse;
        }

        /** Properties of an UndrainRequest. */
        interface IUndrainRequest {

            /** UndrainRequest nodeId */
            nodeId?: (string|undefined);
        }

        /** Represents an UndrainRequest. */
        class UndrainRequest implements IUndrainRequest {

            /**
             * Constructs a new UndrainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IUndrainRequest);

            /** UndrainRequest nodeId. */
            public nodeId: string;

            /**
             * Encodes the specified UndrainRequest message. Does not implicitly {@link ringfold.v1.UndrainRequest.verify|verify} messages.
             * @param message UndrainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IUndrainRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UndrainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns UndrainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.UndrainRequest;
        }

        /** Properties of an UndrainResponse. */
        interface IUndrainResponse {
        }

        /** Represents an UndrainResponse. */
        class UndrainResponse implements IUndrainResponse {

            /**
             * Constructs a new UndrainResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IUndrainResponse);

            /**
             * Encodes the specified UndrainResponse message. Does not implicitly {@link ringfold.v1.UndrainResponse.verify|verify} messages.
             * @param message UndrainResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IUndrainResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UndrainResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns UndrainResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.UndrainResponse;
        }

        /** Properties of an UpgradeRequest. */
        interface IUpgradeRequest {

            /** UpgradeRequest checkOnly */
            checkOnly?: (boolean|undefined);
        }

        /** Represents an UpgradeRequest. */
        class UpgradeRequest implements IUpgradeRequest {

            /**
             * Constructs a new UpgradeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IUpgradeRequest);

            /** UpgradeRequest checkOnly. */
            public checkOnly: boolean;

            /**
             * Encodes the specified UpgradeRequest message. Does not implicitly {@link ringfold.v1.UpgradeRequest.verify|verify} messages.
             * @param message UpgradeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IUpgradeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UpgradeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns UpgradeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.UpgradeRequest;
        }

        /** Properties of an UpgradeResponse. */
        interface IUpgradeResponse {

            /** UpgradeResponse featureLevel */
            featureLevel?: (number|undefined);

            /** UpgradeResponse featureLevelMax */
            featureLevelMax?: (number|undefined);

            /** UpgradeResponse inTheWay */
            inTheWay?: (ringfold.v1.IMember[]|undefined);
        }

        /** Represents an UpgradeResponse. */
        class UpgradeResponse implements IUpgradeResponse {

            /**
             * Constructs a new UpgradeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IUpgradeResponse);

            /** UpgradeResponse featureLevel. */
            public featureLevel: number;

            /** UpgradeResponse featureLevelMax. */
            public featureLevelMax: number;

            /** UpgradeResponse inTheWay. */
            public inTheWay: ringfold.v1.Member[];

            /**
             * Encodes the specified UpgradeResponse message. Does not implicitly {@link ringfold.v1.UpgradeResponse.verify|verify} messages.
             * @param message UpgradeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IUpgradeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UpgradeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns UpgradeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.UpgradeResponse;
        }

        /** Properties of a SplitPartitionRequest. */
        interface ISplitPartitionRequest {

            /** SplitPartitionRequest partition */
            partition?: (number|undefined);

            /** SplitPartitionRequest atHash */
            atHash?: (number|null|undefined);
        }

        /** Represents a SplitPartitionRequest. */
        class SplitPartitionRequest implements ISplitPartitionRequest {

            /**
             * Constructs a new SplitPartitionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISplitPartitionRequest);

            /** SplitPartitionRequest partition. */
            public partition: number;

            /** SplitPartitionRequest atHash. */
            public atHash: (number|null);

            /**
             * Encodes the specified SplitPartitionRequest message. Does not implicitly {@link ringfold.v1.SplitPartitionRequest.verify|verify} messages.
             * @param message SplitPartitionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISplitPartitionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitPartitionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SplitPartitionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SplitPartitionRequest;
        }

        /** Properties of a SplitPartitionResponse. */
        interface ISplitPartitionResponse {

            /** SplitPartitionResponse child */
            child?: (number|undefined);

            /** SplitPartitionResponse atHash */
            atHash?: (number|undefined);
        }

        /** Represents a SplitPartitionResponse. */
        class SplitPartitionResponse implements ISplitPartitionResponse {

            /**
             * Constructs a new SplitPartitionResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISplitPartitionResponse);

            /** SplitPartitionResponse child. */
            public child: number;

            /** SplitPartitionResponse atHash. */
            public atHash: number;

            /**
             * Encodes the specified SplitPartitionResponse message. Does not implicitly {@link ringfold.v1.SplitPartitionResponse.verify|verify} messages.
             * @param message SplitPartitionResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISplitPartitionResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SplitPartitionResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SplitPartitionResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SplitPartitionResponse;
        }

        /** Properties of a MovePartitionRequest. */
        interface IMovePartitionRequest {

            /** MovePartitionRequest partition */
            partition?: (number|undefined);

            /** MovePartitionRequest fromNodeId */
            fromNodeId?: (string|undefined);

            /** MovePartitionRequest toNodeId */
            toNodeId?: (string|undefined);
        }

        /** Represents a MovePartitionRequest. */
        class MovePartitionRequest implements IMovePartitionRequest {

            /**
             * Constructs a new MovePartitionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IMovePartitionRequest);

            /** MovePartitionRequest partition. */
            public partition: number;

            /** MovePartitionRequest fromNodeId. */
            public fromNodeId: string;

            /** MovePartitionRequest toNodeId. */
            public toNodeId: string;

            /**
             * Encodes the specified MovePartitionRequest message. Does not implicitly {@link ringfold.v1.MovePartitionRequest.verify|verify} messages.
             * @param message MovePartitionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IMovePartitionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MovePartitionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MovePartitionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.MovePartitionRequest;
        }

        /** Properties of a MovePartitionResponse. */
        interface IMovePartitionResponse {
        }

        /** Represents a MovePartitionResponse. */
        class MovePartitionResponse implements IMovePartitionResponse {

            /**
             * Constructs a new MovePartitionResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IMovePartitionResponse);

            /**
             * Encodes the specified MovePartitionResponse message. Does not implicitly {@link ringfold.v1.MovePartitionResponse.verify|verify} messages.
             * @param message MovePartitionResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IMovePartitionResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MovePartitionResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MovePartitionResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.MovePartitionResponse;
        }

        /** Properties of a RecordedBackup. */
        interface IRecordedBackup {

            /** RecordedBackup id */
            id?: (string|undefined);

            /** RecordedBackup location */
            location?: (string|undefined);

            /** RecordedBackup takenAtMs */
            takenAtMs?: (number|undefined);
        }

        /** Represents a RecordedBackup. */
        class RecordedBackup implements IRecordedBackup {

            /**
             * Constructs a new RecordedBackup.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRecordedBackup);

            /** RecordedBackup id. */
            public id: string;

            /** RecordedBackup location. */
            public location: string;

            /** RecordedBackup takenAtMs. */
            public takenAtMs: number;

            /**
             * Encodes the specified RecordedBackup message. Does not implicitly {@link ringfold.v1.RecordedBackup.verify|verify} messages.
             * @param message RecordedBackup message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRecordedBackup, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecordedBackup message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RecordedBackup
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RecordedBackup;
        }

        /** Properties of a RecordBackupRequest. */
        interface IRecordBackupRequest {

            /** RecordBackupRequest clusterId */
            clusterId?: (string|undefined);

            /** RecordBackupRequest backup */
            backup?: (ringfold.v1.IRecordedBackup|undefined);
        }

        /** Represents a RecordBackupRequest. */
        class RecordBackupRequest implements IRecordBackupRequest {

            /**
             * Constructs a new RecordBackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRecordBackupRequest);

            /** RecordBackupRequest clusterId. */
            public clusterId: string;

            /** RecordBackupRequest backup. */
            public backup: ringfold.v1.RecordedBackup;

            /**
             * Encodes the specified RecordBackupRequest message. Does not implicitly {@link ringfold.v1.RecordBackupRequest.verify|verify} messages.
             * @param message RecordBackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRecordBackupRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecordBackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RecordBackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RecordBackupRequest;
        }

        /** Properties of a RecordBackupResponse. */
        interface IRecordBackupResponse {
        }

        /** Represents a RecordBackupResponse. */
        class RecordBackupResponse implements IRecordBackupResponse {

            /**
             * Constructs a new RecordBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRecordBackupResponse);

            /**
             * Encodes the specified RecordBackupResponse message. Does not implicitly {@link ringfold.v1.RecordBackupResponse.verify|verify} messages.
             * @param message RecordBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRecordBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecordBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RecordBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RecordBackupResponse;
        }

        /** Properties of a SnapshotRequest. */
        interface ISnapshotRequest {

            /** SnapshotRequest partition */
            partition?: (number|undefined);

            /** SnapshotRequest since */
            since?: (ringfold.v1.SnapshotRequest.IPosition|undefined);

            /** SnapshotRequest removalsOnly */
            removalsOnly?: (boolean|undefined);
        }

        /** Represents a SnapshotRequest. */
        class SnapshotRequest implements ISnapshotRequest {

            /**
             * Constructs a new SnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISnapshotRequest);

            /** SnapshotRequest partition. */
            public partition: number;

            /** SnapshotRequest since. */
            public since: ringfold.v1.SnapshotRequest.Position;

            /** SnapshotRequest removalsOnly. */
            public removalsOnly: boolean;

            /**
             * Encodes the specified SnapshotRequest message. Does not implicitly {@link ringfold.v1.SnapshotRequest.verify|verify} messages.
             * @param message SnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISnapshotRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SnapshotRequest;
        }

        namespace SnapshotRequest {

            /** Properties of a Position. */
            interface IPosition {

                /** Position index */
                index?: (number|undefined);

                /** Position mark */
                mark?: (number|undefined);
            }

            /** Represents a Position. */
            class Position implements IPosition {

                /**
                 * Constructs a new Position.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.SnapshotRequest.IPosition);

                /** Position index. */
                public index: number;

                /** Position mark. */
                public mark: number;

                /**
                 * Encodes the specified Position message. Does not implicitly {@link ringfold.v1.SnapshotRequest.Position.verify|verify} messages.
                 * @param message Position message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.SnapshotRequest.IPosition, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Position message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Position
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SnapshotRequest.Position;
            }
        }

        /** Properties of a SnapshotResponse. */
        interface ISnapshotResponse {

            /** SnapshotResponse moment */
            moment?: (ringfold.v1.SnapshotResponse.IMoment|undefined);

            /** SnapshotResponse histories */
            histories?: (Uint8Array|undefined);

            /** SnapshotResponse firstHash */
            firstHash?: (number|undefined);

            /** SnapshotResponse lastHash */
            lastHash?: (number|undefined);

            /** SnapshotResponse events */
            events?: (number|undefined);

            /** SnapshotResponse values */
            values?: (number|undefined);

            /** SnapshotResponse removals */
            removals?: (number|undefined);
        }

        /** Represents a SnapshotResponse. */
        class SnapshotResponse implements ISnapshotResponse {

            /**
             * Constructs a new SnapshotResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISnapshotResponse);

            /** SnapshotResponse moment. */
            public moment: ringfold.v1.SnapshotResponse.Moment;

            /** SnapshotResponse histories. */
            public histories: Uint8Array;

            /** SnapshotResponse firstHash. */
            public firstHash: number;

            /** SnapshotResponse lastHash. */
            public lastHash: number;

            /** SnapshotResponse events. */
            public events: number;

            /** SnapshotResponse values. */
            public values: number;

            /** SnapshotResponse removals. */
            public removals: number;

            /**
             * Encodes the specified SnapshotResponse message. Does not implicitly {@link ringfold.v1.SnapshotResponse.verify|verify} messages.
             * @param message SnapshotResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISnapshotResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SnapshotResponse;
        }

        namespace SnapshotResponse {

            /** Properties of a Moment. */
            interface IMoment {

                /** Moment start */
                start?: (number|undefined);

                /** Moment end */
                end?: (number|undefined);

                /** Moment index */
                index?: (number|undefined);

                /** Moment mark */
                mark?: (number|undefined);

                /** Moment takenAtMs */
                takenAtMs?: (number|undefined);
            }

            /** Represents a Moment. */
            class Moment implements IMoment {

                /**
                 * Constructs a new Moment.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.SnapshotResponse.IMoment);

                /** Moment start. */
                public start: number;

                /** Moment end. */
                public end: number;

                /** Moment index. */
                public index: number;

                /** Moment mark. */
                public mark: number;

                /** Moment takenAtMs. */
                public takenAtMs: number;

                /**
                 * Encodes the specified Moment message. Does not implicitly {@link ringfold.v1.SnapshotResponse.Moment.verify|verify} messages.
                 * @param message Moment message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.SnapshotResponse.IMoment, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Moment message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Moment
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SnapshotResponse.Moment;
            }
        }

        /** Properties of a BeginBackupRequest. */
        interface IBeginBackupRequest {

            /** BeginBackupRequest clusterId */
            clusterId?: (string|undefined);

            /** BeginBackupRequest fromHash */
            fromHash?: (number|undefined);

            /** BeginBackupRequest digestsOnly */
            digestsOnly?: (boolean|undefined);
        }

        /** Represents a BeginBackupRequest. */
        class BeginBackupRequest implements IBeginBackupRequest {

            /**
             * Constructs a new BeginBackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IBeginBackupRequest);

            /** BeginBackupRequest clusterId. */
            public clusterId: string;

            /** BeginBackupRequest fromHash. */
            public fromHash: number;

            /** BeginBackupRequest digestsOnly. */
            public digestsOnly: boolean;

            /**
             * Encodes the specified BeginBackupRequest message. Does not implicitly {@link ringfold.v1.BeginBackupRequest.verify|verify} messages.
             * @param message BeginBackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IBeginBackupRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BeginBackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BeginBackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BeginBackupRequest;
        }

        /** Properties of a BeginBackupResponse. */
        interface IBeginBackupResponse {

            /** BeginBackupResponse momentId */
            momentId?: (string|undefined);

            /** BeginBackupResponse foundedPartitionCount */
            foundedPartitionCount?: (number|undefined);

            /** BeginBackupResponse model */
            model?: (ringfold.v1.IAggregateModel[]|undefined);

            /** BeginBackupResponse accounts */
            accounts?: (ringfold.v1.IAccount[]|undefined);

            /** BeginBackupResponse origins */
            origins?: (Uint8Array[]|undefined);

            /** BeginBackupResponse parts */
            parts?: (ringfold.v1.BeginBackupResponse.IPart[]|undefined);
        }

        /** Represents a BeginBackupResponse. */
        class BeginBackupResponse implements IBeginBackupResponse {

            /**
             * Constructs a new BeginBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IBeginBackupResponse);

            /** BeginBackupResponse momentId. */
            public momentId: string;

            /** BeginBackupResponse foundedPartitionCount. */
            public foundedPartitionCount: number;

            /** BeginBackupResponse model. */
            public model: ringfold.v1.AggregateModel[];

            /** BeginBackupResponse accounts. */
            public accounts: ringfold.v1.Account[];

            /** BeginBackupResponse origins. */
            public origins: Uint8Array[];

            /** BeginBackupResponse parts. */
            public parts: ringfold.v1.BeginBackupResponse.Part[];

            /**
             * Encodes the specified BeginBackupResponse message. Does not implicitly {@link ringfold.v1.BeginBackupResponse.verify|verify} messages.
             * @param message BeginBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IBeginBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BeginBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BeginBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BeginBackupResponse;
        }

        namespace BeginBackupResponse {

            /** Properties of a Part. */
            interface IPart {

                /** Part partition */
                partition?: (number|undefined);

                /** Part nodeId */
                nodeId?: (string|undefined);

                /** Part start */
                start?: (number|undefined);

                /** Part end */
                end?: (number|undefined);

                /** Part index */
                index?: (number|undefined);

                /** Part mark */
                mark?: (number|undefined);

                /** Part takenAtMs */
                takenAtMs?: (number|undefined);

                /** Part hasConsumers */
                hasConsumers?: (boolean|undefined);
            }

            /** Represents a Part. */
            class Part implements IPart {

                /**
                 * Constructs a new Part.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.BeginBackupResponse.IPart);

                /** Part partition. */
                public partition: number;

                /** Part nodeId. */
                public nodeId: string;

                /** Part start. */
                public start: number;

                /** Part end. */
                public end: number;

                /** Part index. */
                public index: number;

                /** Part mark. */
                public mark: number;

                /** Part takenAtMs. */
                public takenAtMs: number;

                /** Part hasConsumers. */
                public hasConsumers: boolean;

                /**
                 * Encodes the specified Part message. Does not implicitly {@link ringfold.v1.BeginBackupResponse.Part.verify|verify} messages.
                 * @param message Part message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.BeginBackupResponse.IPart, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Part message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Part
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BeginBackupResponse.Part;
            }
        }

        /** Properties of a ReadBackupRequest. */
        interface IReadBackupRequest {

            /** ReadBackupRequest clusterId */
            clusterId?: (string|undefined);

            /** ReadBackupRequest momentId */
            momentId?: (string|undefined);

            /** ReadBackupRequest partition */
            partition?: (number|undefined);

            /** ReadBackupRequest nodeId */
            nodeId?: (string|undefined);

            /** ReadBackupRequest since */
            since?: (ringfold.v1.SnapshotRequest.IPosition|undefined);
        }

        /** Represents a ReadBackupRequest. */
        class ReadBackupRequest implements IReadBackupRequest {

            /**
             * Constructs a new ReadBackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadBackupRequest);

            /** ReadBackupRequest clusterId. */
            public clusterId: string;

            /** ReadBackupRequest momentId. */
            public momentId: string;

            /** ReadBackupRequest partition. */
            public partition: number;

            /** ReadBackupRequest nodeId. */
            public nodeId: string;

            /** ReadBackupRequest since. */
            public since: ringfold.v1.SnapshotRequest.Position;

            /**
             * Encodes the specified ReadBackupRequest message. Does not implicitly {@link ringfold.v1.ReadBackupRequest.verify|verify} messages.
             * @param message ReadBackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadBackupRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadBackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadBackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupRequest;
        }

        /** Properties of a ReadBackupResponse. */
        interface IReadBackupResponse {

            /** ReadBackupResponse chunk */
            chunk?: (ringfold.v1.ReadBackupResponse.IChunk|null|undefined);

            /** ReadBackupResponse keepers */
            keepers?: (Uint8Array|null|undefined);

            /** ReadBackupResponse summary */
            summary?: (ringfold.v1.ReadBackupResponse.ISummary|null|undefined);
        }

        /** Represents a ReadBackupResponse. */
        class ReadBackupResponse implements IReadBackupResponse {

            /**
             * Constructs a new ReadBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadBackupResponse);

            /** ReadBackupResponse chunk. */
            public chunk: (ringfold.v1.ReadBackupResponse.Chunk|null);

            /** ReadBackupResponse keepers. */
            public keepers: (Uint8Array|null);

            /** ReadBackupResponse summary. */
            public summary: (ringfold.v1.ReadBackupResponse.Summary|null);

            /** ReadBackupResponse item. */
            public item?: ("chunk"|"keepers"|"summary");

            /**
             * Encodes the specified ReadBackupResponse message. Does not implicitly {@link ringfold.v1.ReadBackupResponse.verify|verify} messages.
             * @param message ReadBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupResponse;
        }

        namespace ReadBackupResponse {

            /** Properties of a Chunk. */
            interface IChunk {

                /** Chunk rows */
                rows?: (Uint8Array|undefined);

                /** Chunk firstHash */
                firstHash?: (number|undefined);

                /** Chunk lastHash */
                lastHash?: (number|undefined);

                /** Chunk events */
                events?: (number|undefined);

                /** Chunk values */
                values?: (number|undefined);

                /** Chunk removals */
                removals?: (number|undefined);
            }

            /** Represents a Chunk. */
            class Chunk implements IChunk {

                /**
                 * Constructs a new Chunk.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ReadBackupResponse.IChunk);

                /** Chunk rows. */
                public rows: Uint8Array;

                /** Chunk firstHash. */
                public firstHash: number;

                /** Chunk lastHash. */
                public lastHash: number;

                /** Chunk events. */
                public events: number;

                /** Chunk values. */
                public values: number;

                /** Chunk removals. */
                public removals: number;

                /**
                 * Encodes the specified Chunk message. Does not implicitly {@link ringfold.v1.ReadBackupResponse.Chunk.verify|verify} messages.
                 * @param message Chunk message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ReadBackupResponse.IChunk, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Chunk message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Chunk
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupResponse.Chunk;
            }

            /** Properties of a Summary. */
            interface ISummary {

                /** Summary marks */
                marks?: (ringfold.v1.ReadBackupResponse.Summary.IMark[]|undefined);

                /** Summary restoredAtIndex */
                restoredAtIndex?: (number|undefined);

                /** Summary indexBase */
                indexBase?: (number|undefined);

                /** Summary versionsUntil */
                versionsUntil?: (number|undefined);

                /** Summary digests */
                digests?: (ringfold.v1.ReadBackupResponse.Summary.IDigest[]|undefined);

                /** Summary firstEventAtMs */
                firstEventAtMs?: (number|null|undefined);
            }

            /** Represents a Summary. */
            class Summary implements ISummary {

                /**
                 * Constructs a new Summary.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ReadBackupResponse.ISummary);

                /** Summary marks. */
                public marks: ringfold.v1.ReadBackupResponse.Summary.Mark[];

                /** Summary restoredAtIndex. */
                public restoredAtIndex: number;

                /** Summary indexBase. */
                public indexBase: number;

                /** Summary versionsUntil. */
                public versionsUntil: number;

                /** Summary digests. */
                public digests: ringfold.v1.ReadBackupResponse.Summary.Digest[];

                /** Summary firstEventAtMs. */
                public firstEventAtMs: (number|null);

                /**
                 * Encodes the specified Summary message. Does not implicitly {@link ringfold.v1.ReadBackupResponse.Summary.verify|verify} messages.
                 * @param message Summary message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ReadBackupResponse.ISummary, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Summary message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Summary
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupResponse.Summary;
            }

            namespace Summary {

                /** Properties of a Mark. */
                interface IMark {

                    /** Mark firstIndex */
                    firstIndex?: (number|undefined);

                    /** Mark mark */
                    mark?: (number|undefined);
                }

                /** Represents a Mark. */
                class Mark implements IMark {

                    /**
                     * Constructs a new Mark.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ringfold.v1.ReadBackupResponse.Summary.IMark);

                    /** Mark firstIndex. */
                    public firstIndex: number;

                    /** Mark mark. */
                    public mark: number;

                    /**
                     * Encodes the specified Mark message. Does not implicitly {@link ringfold.v1.ReadBackupResponse.Summary.Mark.verify|verify} messages.
                     * @param message Mark message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: ringfold.v1.ReadBackupResponse.Summary.IMark, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Mark message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns Mark
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupResponse.Summary.Mark;
                }

                /** Properties of a Digest. */
                interface IDigest {

                    /** Digest kind */
                    kind?: (string|undefined);

                    /** Digest rows */
                    rows?: (number|undefined);

                    /** Digest checksum */
                    checksum?: (number|undefined);
                }

                /** Represents a Digest. */
                class Digest implements IDigest {

                    /**
                     * Constructs a new Digest.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ringfold.v1.ReadBackupResponse.Summary.IDigest);

                    /** Digest kind. */
                    public kind: string;

                    /** Digest rows. */
                    public rows: number;

                    /** Digest checksum. */
                    public checksum: number;

                    /**
                     * Encodes the specified Digest message. Does not implicitly {@link ringfold.v1.ReadBackupResponse.Summary.Digest.verify|verify} messages.
                     * @param message Digest message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: ringfold.v1.ReadBackupResponse.Summary.IDigest, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Digest message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns Digest
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadBackupResponse.Summary.Digest;
                }
            }
        }

        /** Properties of an OpenMoment. */
        interface IOpenMoment {

            /** OpenMoment momentId */
            momentId?: (string|undefined);

            /** OpenMoment nodeIds */
            nodeIds?: (string[]|undefined);
        }

        /** Represents an OpenMoment. */
        class OpenMoment implements IOpenMoment {

            /**
             * Constructs a new OpenMoment.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IOpenMoment);

            /** OpenMoment momentId. */
            public momentId: string;

            /** OpenMoment nodeIds. */
            public nodeIds: string[];

            /**
             * Encodes the specified OpenMoment message. Does not implicitly {@link ringfold.v1.OpenMoment.verify|verify} messages.
             * @param message OpenMoment message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IOpenMoment, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpenMoment message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OpenMoment
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.OpenMoment;
        }

        /** Properties of a KeepBackupResponse. */
        interface IKeepBackupResponse {
        }

        /** Represents a KeepBackupResponse. */
        class KeepBackupResponse implements IKeepBackupResponse {

            /**
             * Constructs a new KeepBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IKeepBackupResponse);

            /**
             * Encodes the specified KeepBackupResponse message. Does not implicitly {@link ringfold.v1.KeepBackupResponse.verify|verify} messages.
             * @param message KeepBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IKeepBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.KeepBackupResponse;
        }

        /** Properties of an EndBackupResponse. */
        interface IEndBackupResponse {
        }

        /** Represents an EndBackupResponse. */
        class EndBackupResponse implements IEndBackupResponse {

            /**
             * Constructs a new EndBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IEndBackupResponse);

            /**
             * Encodes the specified EndBackupResponse message. Does not implicitly {@link ringfold.v1.EndBackupResponse.verify|verify} messages.
             * @param message EndBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IEndBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EndBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EndBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.EndBackupResponse;
        }

        /** Properties of a Rights. */
        interface IRights {

            /** Rights read */
            read?: (string[]|undefined);

            /** Rights append */
            append?: (string[]|undefined);

            /** Rights remove */
            remove?: (string[]|undefined);

            /** Rights operate */
            operate?: (boolean|undefined);

            /** Rights masked */
            masked?: (boolean|undefined);

            /** Rights indexes */
            indexes?: (string[]|undefined);

            /** Rights projections */
            projections?: (string[]|undefined);

            /** Rights values */
            values?: (string[]|undefined);

            /** Rights consumers */
            consumers?: (string[]|undefined);
        }

        /** Represents a Rights. */
        class Rights implements IRights {

            /**
             * Constructs a new Rights.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRights);

            /** Rights read. */
            public read: string[];

            /** Rights append. */
            public append: string[];

            /** Rights remove. */
            public remove: string[];

            /** Rights operate. */
            public operate: boolean;

            /** Rights masked. */
            public masked: boolean;

            /** Rights indexes. */
            public indexes: string[];

            /** Rights projections. */
            public projections: string[];

            /** Rights values. */
            public values: string[];

            /** Rights consumers. */
            public consumers: string[];

            /**
             * Encodes the specified Rights message. Does not implicitly {@link ringfold.v1.Rights.verify|verify} messages.
             * @param message Rights message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRights, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Rights message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Rights
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Rights;
        }

        /** Properties of an Account. */
        interface IAccount {

            /** Account name */
            name?: (string|undefined);

            /** Account rights */
            rights?: (ringfold.v1.IRights|undefined);

            /** Account tokens */
            tokens?: (ringfold.v1.Account.IToken[]|undefined);

            /** Account commonName */
            commonName?: (string|undefined);
        }

        /** Represents an Account. */
        class Account implements IAccount {

            /**
             * Constructs a new Account.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAccount);

            /** Account name. */
            public name: string;

            /** Account rights. */
            public rights: ringfold.v1.Rights;

            /** Account tokens. */
            public tokens: ringfold.v1.Account.Token[];

            /** Account commonName. */
            public commonName: string;

            /**
             * Encodes the specified Account message. Does not implicitly {@link ringfold.v1.Account.verify|verify} messages.
             * @param message Account message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAccount, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Account message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Account
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Account;
        }

        namespace Account {

            /** Properties of a Token. */
            interface IToken {

                /** Token hash */
                hash?: (string|undefined);

                /** Token expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Token. */
            class Token implements IToken {

                /**
                 * Constructs a new Token.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.Account.IToken);

                /** Token hash. */
                public hash: string;

                /** Token expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Token message. Does not implicitly {@link ringfold.v1.Account.Token.verify|verify} messages.
                 * @param message Token message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.Account.IToken, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Token message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Token
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Account.Token;
            }
        }

        /** Properties of a ListAccountsRequest. */
        interface IListAccountsRequest {
        }

        /** Represents a ListAccountsRequest. */
        class ListAccountsRequest implements IListAccountsRequest {

            /**
             * Constructs a new ListAccountsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListAccountsRequest);

            /**
             * Encodes the specified ListAccountsRequest message. Does not implicitly {@link ringfold.v1.ListAccountsRequest.verify|verify} messages.
             * @param message ListAccountsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListAccountsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListAccountsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListAccountsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListAccountsRequest;
        }

        /** Properties of an AccountList. */
        interface IAccountList {

            /** AccountList accounts */
            accounts?: (ringfold.v1.IAccount[]|undefined);
        }

        /** Represents an AccountList. */
        class AccountList implements IAccountList {

            /**
             * Constructs a new AccountList.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAccountList);

            /** AccountList accounts. */
            public accounts: ringfold.v1.Account[];

            /**
             * Encodes the specified AccountList message. Does not implicitly {@link ringfold.v1.AccountList.verify|verify} messages.
             * @param message AccountList message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAccountList, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccountList message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AccountList
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AccountList;
        }

        /** Properties of a NewToken. */
        interface INewToken {

            /** NewToken hash */
            hash?: (string|undefined);

            /** NewToken validMs */
            validMs?: (number|undefined);
        }

        /** Represents a NewToken. */
        class NewToken implements INewToken {

            /**
             * Constructs a new NewToken.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.INewToken);

            /** NewToken hash. */
            public hash: string;

            /** NewToken validMs. */
            public validMs: number;

            /**
             * Encodes the specified NewToken message. Does not implicitly {@link ringfold.v1.NewToken.verify|verify} messages.
             * @param message NewToken message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.INewToken, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NewToken message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NewToken
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.NewToken;
        }

        /** Properties of a ChangeAccessRequest. */
        interface IChangeAccessRequest {

            /** ChangeAccessRequest grant */
            grant?: (ringfold.v1.ChangeAccessRequest.IGrant|null|undefined);

            /** ChangeAccessRequest revoke */
            revoke?: (ringfold.v1.ChangeAccessRequest.IRevoke|null|undefined);

            /** ChangeAccessRequest rotate */
            rotate?: (ringfold.v1.ChangeAccessRequest.IRotate|null|undefined);

            /** ChangeAccessRequest turnOff */
            turnOff?: (ringfold.v1.ChangeAccessRequest.ITurnOff|null|undefined);
        }

        /** Represents a ChangeAccessRequest. */
        class ChangeAccessRequest implements IChangeAccessRequest {

            /**
             * Constructs a new ChangeAccessRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IChangeAccessRequest);

            /** ChangeAccessRequest grant. */
            public grant: (ringfold.v1.ChangeAccessRequest.Grant|null);

            /** ChangeAccessRequest revoke. */
            public revoke: (ringfold.v1.ChangeAccessRequest.Revoke|null);

            /** ChangeAccessRequest rotate. */
            public rotate: (ringfold.v1.ChangeAccessRequest.Rotate|null);

            /** ChangeAccessRequest turnOff. */
            public turnOff: (ringfold.v1.ChangeAccessRequest.TurnOff|null);

            /** ChangeAccessRequest kind. */
            public kind?: ("grant"|"revoke"|"rotate"|"turnOff");

            /**
             * Encodes the specified ChangeAccessRequest message. Does not implicitly {@link ringfold.v1.ChangeAccessRequest.verify|verify} messages.
             * @param message ChangeAccessRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IChangeAccessRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeAccessRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ChangeAccessRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeAccessRequest;
        }

        namespace ChangeAccessRequest {

            /** Properties of a Grant. */
            interface IGrant {

                /** Grant name */
                name?: (string|undefined);

                /** Grant rights */
                rights?: (ringfold.v1.IRights|undefined);

                /** Grant unmasks */
                unmasks?: (boolean|undefined);

                /** Grant token */
                token?: (ringfold.v1.INewToken|undefined);

                /** Grant commonName */
                commonName?: (string|undefined);
            }

            /** Represents a Grant. */
            class Grant implements IGrant {

                /**
                 * Constructs a new Grant.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ChangeAccessRequest.IGrant);

                /** Grant name. */
                public name: string;

                /** Grant rights. */
                public rights: ringfold.v1.Rights;

                /** Grant unmasks. */
                public unmasks: boolean;

                /** Grant token. */
                public token: ringfold.v1.NewToken;

                /** Grant commonName. */
                public commonName: string;

                /**
                 * Encodes the specified Grant message. Does not implicitly {@link ringfold.v1.ChangeAccessRequest.Grant.verify|verify} messages.
                 * @param message Grant message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ChangeAccessRequest.IGrant, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Grant message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Grant
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeAccessRequest.Grant;
            }

            /** Properties of a Revoke. */
            interface IRevoke {

                /** Revoke name */
                name?: (string|undefined);

                /** Revoke rights */
                rights?: (ringfold.v1.IRights|undefined);
            }

            /** Represents a Revoke. */
            class Revoke implements IRevoke {

                /**
                 * Constructs a new Revoke.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ChangeAccessRequest.IRevoke);

                /** Revoke name. */
                public name: string;

                /** Revoke rights. */
                public rights: ringfold.v1.Rights;

                /**
                 * Encodes the specified Revoke message. Does not implicitly {@link ringfold.v1.ChangeAccessRequest.Revoke.verify|verify} messages.
                 * @param message Revoke message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ChangeAccessRequest.IRevoke, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Revoke message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Revoke
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeAccessRequest.Revoke;
            }

            /** Properties of a Rotate. */
            interface IRotate {

                /** Rotate name */
                name?: (string|undefined);

                /** Rotate token */
                token?: (ringfold.v1.INewToken|undefined);

                /** Rotate graceMs */
                graceMs?: (number|undefined);
            }

            /** Represents a Rotate. */
            class Rotate implements IRotate {

                /**
                 * Constructs a new Rotate.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ChangeAccessRequest.IRotate);

                /** Rotate name. */
                public name: string;

                /** Rotate token. */
                public token: ringfold.v1.NewToken;

                /** Rotate graceMs. */
                public graceMs: number;

                /**
                 * Encodes the specified Rotate message. Does not implicitly {@link ringfold.v1.ChangeAccessRequest.Rotate.verify|verify} messages.
                 * @param message Rotate message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ChangeAccessRequest.IRotate, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rotate message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rotate
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeAccessRequest.Rotate;
            }

            /** Properties of a TurnOff. */
            interface ITurnOff {
            }

            /** Represents a TurnOff. */
            class TurnOff implements ITurnOff {

                /**
                 * Constructs a new TurnOff.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ChangeAccessRequest.ITurnOff);

                /**
                 * Encodes the specified TurnOff message. Does not implicitly {@link ringfold.v1.ChangeAccessRequest.TurnOff.verify|verify} messages.
                 * @param message TurnOff message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ChangeAccessRequest.ITurnOff, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TurnOff message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns TurnOff
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeAccessRequest.TurnOff;
            }
        }

        /** Properties of a WatchRoutesRequest. */
        interface IWatchRoutesRequest {
        }

        /** Represents a WatchRoutesRequest. */
        class WatchRoutesRequest implements IWatchRoutesRequest {

            /**
             * Constructs a new WatchRoutesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchRoutesRequest);

            /**
             * Encodes the specified WatchRoutesRequest message. Does not implicitly {@link ringfold.v1.WatchRoutesRequest.verify|verify} messages.
             * @param message WatchRoutesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchRoutesRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchRoutesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchRoutesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchRoutesRequest;
        }

        /** Properties of a WatchRoutesResponse. */
        interface IWatchRoutesResponse {

            /** WatchRoutesResponse version */
            version?: (number|undefined);

            /** WatchRoutesResponse isComplete */
            isComplete?: (boolean|undefined);

            /** WatchRoutesResponse nodes */
            nodes?: (ringfold.v1.IRouteNode[]|undefined);

            /** WatchRoutesResponse partitions */
            partitions?: (ringfold.v1.IRoutePartition[]|undefined);

            /** WatchRoutesResponse clusterId */
            clusterId?: (string|undefined);

            /** WatchRoutesResponse featureLevel */
            featureLevel?: (number|undefined);
        }

        /** Represents a WatchRoutesResponse. */
        class WatchRoutesResponse implements IWatchRoutesResponse {

            /**
             * Constructs a new WatchRoutesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchRoutesResponse);

            /** WatchRoutesResponse version. */
            public version: number;

            /** WatchRoutesResponse isComplete. */
            public isComplete: boolean;

            /** WatchRoutesResponse nodes. */
            public nodes: ringfold.v1.RouteNode[];

            /** WatchRoutesResponse partitions. */
            public partitions: ringfold.v1.RoutePartition[];

            /** WatchRoutesResponse clusterId. */
            public clusterId: string;

            /** WatchRoutesResponse featureLevel. */
            public featureLevel: number;

            /**
             * Encodes the specified WatchRoutesResponse message. Does not implicitly {@link ringfold.v1.WatchRoutesResponse.verify|verify} messages.
             * @param message WatchRoutesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchRoutesResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchRoutesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchRoutesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchRoutesResponse;
        }

        /** Properties of a RouteNode. */
        interface IRouteNode {

            /** RouteNode nodeId */
            nodeId?: (string|undefined);

            /** RouteNode address */
            address?: (string|undefined);

            /** RouteNode zone */
            zone?: (string|undefined);
        }

        /** Represents a RouteNode. */
        class RouteNode implements IRouteNode {

            /**
             * Constructs a new RouteNode.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRouteNode);

            /** RouteNode nodeId. */
            public nodeId: string;

            /** RouteNode address. */
            public address: string;

            /** RouteNode zone. */
            public zone: string;

            /**
             * Encodes the specified RouteNode message. Does not implicitly {@link ringfold.v1.RouteNode.verify|verify} messages.
             * @param message RouteNode message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRouteNode, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RouteNode message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RouteNode
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RouteNode;
        }

        /** Properties of a RoutePartition. */
        interface IRoutePartition {

            /** RoutePartition partition */
            partition?: (number|undefined);

            /** RoutePartition start */
            start?: (number|undefined);

            /** RoutePartition end */
            end?: (number|undefined);

            /** RoutePartition leaderNodeId */
            leaderNodeId?: (string|undefined);

            /** RoutePartition replicaNodeIds */
            replicaNodeIds?: (string[]|undefined);
        }

        /** Represents a RoutePartition. */
        class RoutePartition implements IRoutePartition {

            /**
             * Constructs a new RoutePartition.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRoutePartition);

            /** RoutePartition partition. */
            public partition: number;

            /** RoutePartition start. */
            public start: number;

            /** RoutePartition end. */
            public end: number;

            /** RoutePartition leaderNodeId. */
            public leaderNodeId: string;

            /** RoutePartition replicaNodeIds. */
            public replicaNodeIds: string[];

            /**
             * Encodes the specified RoutePartition message. Does not implicitly {@link ringfold.v1.RoutePartition.verify|verify} messages.
             * @param message RoutePartition message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRoutePartition, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RoutePartition message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RoutePartition
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RoutePartition;
        }

        /** Properties of an ExchangeRequest. */
        interface IExchangeRequest {

            /** ExchangeRequest calls */
            calls?: (ringfold.v1.IExchangeCall[]|undefined);

            /** ExchangeRequest cancelled */
            cancelled?: (number[]|undefined);
        }

        /** Represents an ExchangeRequest. */
        class ExchangeRequest implements IExchangeRequest {

            /**
             * Constructs a new ExchangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExchangeRequest);

            /** ExchangeRequest calls. */
            public calls: ringfold.v1.ExchangeCall[];

            /** ExchangeRequest cancelled. */
            public cancelled: number[];

            /**
             * Encodes the specified ExchangeRequest message. Does not implicitly {@link ringfold.v1.ExchangeRequest.verify|verify} messages.
             * @param message ExchangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExchangeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExchangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExchangeRequest;
        }

        /** Properties of an ExchangeCall. */
        interface IExchangeCall {

            /** ExchangeCall id */
            id?: (number|undefined);

            /** ExchangeCall deadlineMs */
            deadlineMs?: (number|undefined);

            /** ExchangeCall get */
            get?: (ringfold.v1.IGetRequest|null|undefined);

            /** ExchangeCall append */
            append?: (ringfold.v1.IAppendRequest|null|undefined);

            /** ExchangeCall remove */
            remove?: (ringfold.v1.IRemoveRequest|null|undefined);

            /** ExchangeCall confirm */
            confirm?: (ringfold.v1.IConfirmRequest|null|undefined);

            /** ExchangeCall write */
            write?: (ringfold.v1.IWriteRequest|null|undefined);

            /** ExchangeCall getValues */
            getValues?: (ringfold.v1.IGetValuesRequest|null|undefined);

            /** ExchangeCall find */
            find?: (ringfold.v1.IFindRequest|null|undefined);

            /** ExchangeCall readProjection */
            readProjection?: (ringfold.v1.IReadProjectionRequest|null|undefined);

            /** ExchangeCall passOn */
            passOn?: (boolean|undefined);

            /** ExchangeCall watch */
            watch?: (number|undefined);
        }

        /** Represents an ExchangeCall. */
        class ExchangeCall implements IExchangeCall {

            /**
             * Constructs a new ExchangeCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExchangeCall);

            /** ExchangeCall id. */
            public id: number;

            /** ExchangeCall deadlineMs. */
            public deadlineMs: number;

            /** ExchangeCall get. */
            public get: (ringfold.v1.GetRequest|null);

            /** ExchangeCall append. */
            public append: (ringfold.v1.AppendRequest|null);

            /** ExchangeCall remove. */
            public remove: (ringfold.v1.RemoveRequest|null);

            /** ExchangeCall confirm. */
            public confirm: (ringfold.v1.ConfirmRequest|null);

            /** ExchangeCall write. */
            public write: (ringfold.v1.WriteRequest|null);

            /** ExchangeCall getValues. */
            public getValues: (ringfold.v1.GetValuesRequest|null);

            /** ExchangeCall find. */
            public find: (ringfold.v1.FindRequest|null);

            /** ExchangeCall readProjection. */
            public readProjection: (ringfold.v1.ReadProjectionRequest|null);

            /** ExchangeCall passOn. */
            public passOn: boolean;

            /** ExchangeCall watch. */
            public watch: number;

            /** ExchangeCall request. */
            public request?: ("get"|"append"|"remove"|"confirm"|"write"|"getValues"|"find"|"readProjection");

            /**
             * Encodes the specified ExchangeCall message. Does not implicitly {@link ringfold.v1.ExchangeCall.verify|verify} messages.
             * @param message ExchangeCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExchangeCall, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExchangeCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExchangeCall;
        }

        /** Properties of a ConfirmRequest. */
        interface IConfirmRequest {

            /** ConfirmRequest epochs */
            epochs?: (number[]|undefined);

            /** ConfirmRequest waitMs */
            waitMs?: (number|undefined);
        }

        /** Represents a ConfirmRequest. */
        class ConfirmRequest implements IConfirmRequest {

            /**
             * Constructs a new ConfirmRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IConfirmRequest);

            /** ConfirmRequest epochs. */
            public epochs: number[];

            /** ConfirmRequest waitMs. */
            public waitMs: number;

            /**
             * Encodes the specified ConfirmRequest message. Does not implicitly {@link ringfold.v1.ConfirmRequest.verify|verify} messages.
             * @param message ConfirmRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IConfirmRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConfirmRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConfirmRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ConfirmRequest;
        }

        /** Properties of a ConfirmResponse. */
        interface IConfirmResponse {

            /** ConfirmResponse confirmed */
            confirmed?: (number[]|undefined);

            /** ConfirmResponse lost */
            lost?: (number[]|undefined);
        }

        /** Represents a ConfirmResponse. */
        class ConfirmResponse implements IConfirmResponse {

            /**
             * Constructs a new ConfirmResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IConfirmResponse);

            /** ConfirmResponse confirmed. */
            public confirmed: number[];

            /** ConfirmResponse lost. */
            public lost: number[];

            /**
             * Encodes the specified ConfirmResponse message. Does not implicitly {@link ringfold.v1.ConfirmResponse.verify|verify} messages.
             * @param message ConfirmResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IConfirmResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConfirmResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConfirmResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ConfirmResponse;
        }

        /** Properties of a WatchesEnded. */
        interface IWatchesEnded {

            /** WatchesEnded watches */
            watches?: (number[]|undefined);
        }

        /** Represents a WatchesEnded. */
        class WatchesEnded implements IWatchesEnded {

            /**
             * Constructs a new WatchesEnded.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWatchesEnded);

            /** WatchesEnded watches. */
            public watches: number[];

            /**
             * Encodes the specified WatchesEnded message. Does not implicitly {@link ringfold.v1.WatchesEnded.verify|verify} messages.
             * @param message WatchesEnded message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWatchesEnded, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchesEnded message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchesEnded
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WatchesEnded;
        }

        /** Properties of an ExchangeResponse. */
        interface IExchangeResponse {

            /** ExchangeResponse answers */
            answers?: (ringfold.v1.IExchangeAnswer[]|undefined);
        }

        /** Represents an ExchangeResponse. */
        class ExchangeResponse implements IExchangeResponse {

            /**
             * Constructs a new ExchangeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExchangeResponse);

            /** ExchangeResponse answers. */
            public answers: ringfold.v1.ExchangeAnswer[];

            /**
             * Encodes the specified ExchangeResponse message. Does not implicitly {@link ringfold.v1.ExchangeResponse.verify|verify} messages.
             * @param message ExchangeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExchangeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExchangeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExchangeResponse;
        }

        /** Properties of an ExchangeAnswer. */
        interface IExchangeAnswer {

            /** ExchangeAnswer id */
            id?: (number|undefined);

            /** ExchangeAnswer get */
            get?: (ringfold.v1.IGetResponse|null|undefined);

            /** ExchangeAnswer append */
            append?: (ringfold.v1.IAppendResponse|null|undefined);

            /** ExchangeAnswer remove */
            remove?: (ringfold.v1.IRemoveResponse|null|undefined);

            /** ExchangeAnswer error */
            error?: (ringfold.v1.IErrorDetail|null|undefined);

            /** ExchangeAnswer confirm */
            confirm?: (ringfold.v1.IConfirmResponse|null|undefined);

            /** ExchangeAnswer ended */
            ended?: (ringfold.v1.IWatchesEnded|null|undefined);

            /** ExchangeAnswer write */
            write?: (ringfold.v1.IWriteResponse|null|undefined);

            /** ExchangeAnswer getValues */
            getValues?: (ringfold.v1.IGetValuesResponse|null|undefined);

            /** ExchangeAnswer find */
            find?: (ringfold.v1.IFindResponse|null|undefined);

            /** ExchangeAnswer readProjection */
            readProjection?: (ringfold.v1.IReadProjectionResponse|null|undefined);

            /** ExchangeAnswer epoch */
            epoch?: (number|undefined);
        }

        /** Represents an ExchangeAnswer. */
        class ExchangeAnswer implements IExchangeAnswer {

            /**
             * Constructs a new ExchangeAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExchangeAnswer);

            /** ExchangeAnswer id. */
            public id: number;

            /** ExchangeAnswer get. */
            public get: (ringfold.v1.GetResponse|null);

            /** ExchangeAnswer append. */
            public append: (ringfold.v1.AppendResponse|null);

            /** ExchangeAnswer remove. */
            public remove: (ringfold.v1.RemoveResponse|null);

            /** ExchangeAnswer error. */
            public error: (ringfold.v1.ErrorDetail|null);

            /** ExchangeAnswer confirm. */
            public confirm: (ringfold.v1.ConfirmResponse|null);

            /** ExchangeAnswer ended. */
            public ended: (ringfold.v1.WatchesEnded|null);

            /** ExchangeAnswer write. */
            public write: (ringfold.v1.WriteResponse|null);

            /** ExchangeAnswer getValues. */
            public getValues: (ringfold.v1.GetValuesResponse|null);

            /** ExchangeAnswer find. */
            public find: (ringfold.v1.FindResponse|null);

            /** ExchangeAnswer readProjection. */
            public readProjection: (ringfold.v1.ReadProjectionResponse|null);

            /** ExchangeAnswer epoch. */
            public epoch: number;

            /** ExchangeAnswer outcome. */
            public outcome?: ("get"|"append"|"remove"|"error"|"confirm"|"ended"|"write"|"getValues"|"find"|"readProjection");

            /**
             * Encodes the specified ExchangeAnswer message. Does not implicitly {@link ringfold.v1.ExchangeAnswer.verify|verify} messages.
             * @param message ExchangeAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExchangeAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExchangeAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExchangeAnswer;
        }

        /** Properties of a ProposedEvent. */
        interface IProposedEvent {

            /** ProposedEvent type */
            type?: (string|undefined);

            /** ProposedEvent version */
            version?: (number|undefined);

            /** ProposedEvent data */
            data?: (Uint8Array|undefined);

            /** ProposedEvent metadata */
            metadata?: (Uint8Array|undefined);

            /** ProposedEvent occurredAtMs */
            occurredAtMs?: (number|null|undefined);
        }

        /** Represents a ProposedEvent. */
        class ProposedEvent implements IProposedEvent {

            /**
             * Constructs a new ProposedEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IProposedEvent);

            /** ProposedEvent type. */
            public type: string;

            /** ProposedEvent version. */
            public version: number;

            /** ProposedEvent data. */
            public data: Uint8Array;

            /** ProposedEvent metadata. */
            public metadata: Uint8Array;

            /** ProposedEvent occurredAtMs. */
            public occurredAtMs: (number|null);

            /**
             * Encodes the specified ProposedEvent message. Does not implicitly {@link ringfold.v1.ProposedEvent.verify|verify} messages.
             * @param message ProposedEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IProposedEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProposedEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ProposedEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ProposedEvent;
        }

        /** Properties of a RecordedEvent. */
        interface IRecordedEvent {

            /** RecordedEvent customerId */
            customerId?: (string|undefined);

            /** RecordedEvent aggregateType */
            aggregateType?: (string|undefined);

            /** RecordedEvent revision */
            revision?: (number|undefined);

            /** RecordedEvent type */
            type?: (string|undefined);

            /** RecordedEvent version */
            version?: (number|undefined);

            /** RecordedEvent data */
            data?: (Uint8Array|undefined);

            /** RecordedEvent metadata */
            metadata?: (Uint8Array|undefined);

            /** RecordedEvent occurredAtMs */
            occurredAtMs?: (number|undefined);

            /** RecordedEvent recordedAtMs */
            recordedAtMs?: (number|undefined);

            /** RecordedEvent appendId */
            appendId?: (Uint8Array|undefined);

            /** RecordedEvent isTimeGiven */
            isTimeGiven?: (boolean|undefined);

            /** RecordedEvent stateBefore */
            stateBefore?: (ringfold.v1.IStateBefore|undefined);

            /** RecordedEvent actor */
            actor?: (string|undefined);

            /** RecordedEvent isImported */
            isImported?: (boolean|undefined);
        }

        /** Represents a RecordedEvent. */
        class RecordedEvent implements IRecordedEvent {

            /**
             * Constructs a new RecordedEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRecordedEvent);

            /** RecordedEvent customerId. */
            public customerId: string;

            /** RecordedEvent aggregateType. */
            public aggregateType: string;

            /** RecordedEvent revision. */
            public revision: number;

            /** RecordedEvent type. */
            public type: string;

            /** RecordedEvent version. */
            public version: number;

            /** RecordedEvent data. */
            public data: Uint8Array;

            /** RecordedEvent metadata. */
            public metadata: Uint8Array;

            /** RecordedEvent occurredAtMs. */
            public occurredAtMs: number;

            /** RecordedEvent recordedAtMs. */
            public recordedAtMs: number;

            /** RecordedEvent appendId. */
            public appendId: Uint8Array;

            /** RecordedEvent isTimeGiven. */
            public isTimeGiven: boolean;

            /** RecordedEvent stateBefore. */
            public stateBefore: ringfold.v1.StateBefore;

            /** RecordedEvent actor. */
            public actor: string;

            /** RecordedEvent isImported. */
            public isImported: boolean;

            /**
             * Encodes the specified RecordedEvent message. Does not implicitly {@link ringfold.v1.RecordedEvent.verify|verify} messages.
             * @param message RecordedEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRecordedEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecordedEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RecordedEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RecordedEvent;
        }

        /** Properties of a StateBefore. */
        interface IStateBefore {

            /** StateBefore state */
            state?: (Uint8Array|undefined);

            /** StateBefore stateVersion */
            stateVersion?: (number|undefined);

            /** StateBefore recordedAtMs */
            recordedAtMs?: (number|undefined);
        }

        /** Represents a StateBefore. */
        class StateBefore implements IStateBefore {

            /**
             * Constructs a new StateBefore.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IStateBefore);

            /** StateBefore state. */
            public state: Uint8Array;

            /** StateBefore stateVersion. */
            public stateVersion: number;

            /** StateBefore recordedAtMs. */
            public recordedAtMs: number;

            /**
             * Encodes the specified StateBefore message. Does not implicitly {@link ringfold.v1.StateBefore.verify|verify} messages.
             * @param message StateBefore message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IStateBefore, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StateBefore message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StateBefore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.StateBefore;
        }

        /** Properties of a StreamRemoval. */
        interface IStreamRemoval {

            /** StreamRemoval customerId */
            customerId?: (string|undefined);

            /** StreamRemoval customerHash */
            customerHash?: (number|undefined);

            /** StreamRemoval customerDigest */
            customerDigest?: (Uint8Array|undefined);

            /** StreamRemoval aggregateType */
            aggregateType?: (string|undefined);

            /** StreamRemoval lastRevision */
            lastRevision?: (number|undefined);

            /** StreamRemoval lastRecordedAtMs */
            lastRecordedAtMs?: (number|undefined);

            /** StreamRemoval audit */
            audit?: (ringfold.v1.IRemovalAudit|undefined);
        }

        /** Represents a StreamRemoval. */
        class StreamRemoval implements IStreamRemoval {

            /**
             * Constructs a new StreamRemoval.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IStreamRemoval);

            /** StreamRemoval customerId. */
            public customerId: string;

            /** StreamRemoval customerHash. */
            public customerHash: number;

            /** StreamRemoval customerDigest. */
            public customerDigest: Uint8Array;

            /** StreamRemoval aggregateType. */
            public aggregateType: string;

            /** StreamRemoval lastRevision. */
            public lastRevision: number;

            /** StreamRemoval lastRecordedAtMs. */
            public lastRecordedAtMs: number;

            /** StreamRemoval audit. */
            public audit: ringfold.v1.RemovalAudit;

            /**
             * Encodes the specified StreamRemoval message. Does not implicitly {@link ringfold.v1.StreamRemoval.verify|verify} messages.
             * @param message StreamRemoval message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IStreamRemoval, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StreamRemoval message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StreamRemoval
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.StreamRemoval;
        }

        /** Properties of a RemovalAudit. */
        interface IRemovalAudit {

            /** RemovalAudit actor */
            actor?: (string|undefined);

            /** RemovalAudit atMs */
            atMs?: (number|undefined);
        }

        /** Represents a RemovalAudit. */
        class RemovalAudit implements IRemovalAudit {

            /**
             * Constructs a new RemovalAudit.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRemovalAudit);

            /** RemovalAudit actor. */
            public actor: string;

            /** RemovalAudit atMs. */
            public atMs: number;

            /**
             * Encodes the specified RemovalAudit message. Does not implicitly {@link ringfold.v1.RemovalAudit.verify|verify} messages.
             * @param message RemovalAudit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRemovalAudit, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemovalAudit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemovalAudit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RemovalAudit;
        }

        /** Properties of an ExpectedRevision. */
        interface IExpectedRevision {

            /** ExpectedRevision any */
            any?: (ringfold.v1.IEmpty|null|undefined);

            /** ExpectedRevision noStream */
            noStream?: (ringfold.v1.IEmpty|null|undefined);

            /** ExpectedRevision streamExists */
            streamExists?: (ringfold.v1.IEmpty|null|undefined);

            /** ExpectedRevision exact */
            exact?: (number|null|undefined);
        }

        /** Represents an ExpectedRevision. */
        class ExpectedRevision implements IExpectedRevision {

            /**
             * Constructs a new ExpectedRevision.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExpectedRevision);

            /** ExpectedRevision any. */
            public any: (ringfold.v1.Empty|null);

            /** ExpectedRevision noStream. */
            public noStream: (ringfold.v1.Empty|null);

            /** ExpectedRevision streamExists. */
            public streamExists: (ringfold.v1.Empty|null);

            /** ExpectedRevision exact. */
            public exact: (number|null);

            /** ExpectedRevision kind. */
            public kind?: ("any"|"noStream"|"streamExists"|"exact");

            /**
             * Encodes the specified ExpectedRevision message. Does not implicitly {@link ringfold.v1.ExpectedRevision.verify|verify} messages.
             * @param message ExpectedRevision message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExpectedRevision, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExpectedRevision message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExpectedRevision
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExpectedRevision;
        }

        /** Properties of an Empty. */
        interface IEmpty {
        }

        /** Represents an Empty. */
        class Empty implements IEmpty {

            /**
             * Constructs a new Empty.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IEmpty);

            /**
             * Encodes the specified Empty message. Does not implicitly {@link ringfold.v1.Empty.verify|verify} messages.
             * @param message Empty message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IEmpty, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Empty message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Empty
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Empty;
        }

        /** Properties of an AppendRequest. */
        interface IAppendRequest {

            /** AppendRequest customerId */
            customerId?: (string|undefined);

            /** AppendRequest aggregateType */
            aggregateType?: (string|undefined);

            /** AppendRequest appendId */
            appendId?: (Uint8Array|undefined);

            /** AppendRequest expectedRevision */
            expectedRevision?: (ringfold.v1.IExpectedRevision|undefined);

            /** AppendRequest events */
            events?: (ringfold.v1.IProposedEvent[]|undefined);

            /** AppendRequest space */
            space?: (string|undefined);

            /** AppendRequest isImported */
            isImported?: (boolean|undefined);
        }

        /** Represents an AppendRequest. */
        class AppendRequest implements IAppendRequest {

            /**
             * Constructs a new AppendRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAppendRequest);

            /** AppendRequest customerId. */
            public customerId: string;

            /** AppendRequest aggregateType. */
            public aggregateType: string;

            /** AppendRequest appendId. */
            public appendId: Uint8Array;

            /** AppendRequest expectedRevision. */
            public expectedRevision: ringfold.v1.ExpectedRevision;

            /** AppendRequest events. */
            public events: ringfold.v1.ProposedEvent[];

            /** AppendRequest space. */
            public space: string;

            /** AppendRequest isImported. */
            public isImported: boolean;

            /**
             * Encodes the specified AppendRequest message. Does not implicitly {@link ringfold.v1.AppendRequest.verify|verify} messages.
             * @param message AppendRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAppendRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AppendRequest;
        }

        /** Properties of an AppendResponse. */
        interface IAppendResponse {

            /** AppendResponse firstRevision */
            firstRevision?: (number|undefined);

            /** AppendResponse lastRevision */
            lastRevision?: (number|undefined);

            /** AppendResponse sessionToken */
            sessionToken?: (string|undefined);

            /** AppendResponse repeated */
            repeated?: (boolean|undefined);

            /** AppendResponse beganStream */
            beganStream?: (boolean|undefined);

            /** AppendResponse filteredEvents */
            filteredEvents?: (number|undefined);
        }

        /** Represents an AppendResponse. */
        class AppendResponse implements IAppendResponse {

            /**
             * Constructs a new AppendResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAppendResponse);

            /** AppendResponse firstRevision. */
            public firstRevision: number;

            /** AppendResponse lastRevision. */
            public lastRevision: number;

            /** AppendResponse sessionToken. */
            public sessionToken: string;

            /** AppendResponse repeated. */
            public repeated: boolean;

            /** AppendResponse beganStream. */
            public beganStream: boolean;

            /** AppendResponse filteredEvents. */
            public filteredEvents: number;

            /**
             * Encodes the specified AppendResponse message. Does not implicitly {@link ringfold.v1.AppendResponse.verify|verify} messages.
             * @param message AppendResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAppendResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AppendResponse;
        }

        /** Properties of an AppendBatchRequest. */
        interface IAppendBatchRequest {

            /** AppendBatchRequest appends */
            appends?: (ringfold.v1.IAppendRequest[]|undefined);
        }

        /** Represents an AppendBatchRequest. */
        class AppendBatchRequest implements IAppendBatchRequest {

            /**
             * Constructs a new AppendBatchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAppendBatchRequest);

            /** AppendBatchRequest appends. */
            public appends: ringfold.v1.AppendRequest[];

            /**
             * Encodes the specified AppendBatchRequest message. Does not implicitly {@link ringfold.v1.AppendBatchRequest.verify|verify} messages.
             * @param message AppendBatchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAppendBatchRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendBatchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendBatchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AppendBatchRequest;
        }

        /** Properties of an AppendBatchResponse. */
        interface IAppendBatchResponse {

            /** AppendBatchResponse results */
            results?: (ringfold.v1.AppendBatchResponse.IResult[]|undefined);
        }

        /** Represents an AppendBatchResponse. */
        class AppendBatchResponse implements IAppendBatchResponse {

            /**
             * Constructs a new AppendBatchResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IAppendBatchResponse);

            /** AppendBatchResponse results. */
            public results: ringfold.v1.AppendBatchResponse.Result[];

            /**
             * Encodes the specified AppendBatchResponse message. Does not implicitly {@link ringfold.v1.AppendBatchResponse.verify|verify} messages.
             * @param message AppendBatchResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IAppendBatchResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AppendBatchResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AppendBatchResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AppendBatchResponse;
        }

        namespace AppendBatchResponse {

            /** Properties of a Result. */
            interface IResult {

                /** Result ok */
                ok?: (ringfold.v1.IAppendResponse|null|undefined);

                /** Result error */
                error?: (ringfold.v1.IErrorDetail|null|undefined);
            }

            /** Represents a Result. */
            class Result implements IResult {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.AppendBatchResponse.IResult);

                /** Result ok. */
                public ok: (ringfold.v1.AppendResponse|null);

                /** Result error. */
                public error: (ringfold.v1.ErrorDetail|null);

                /** Result outcome. */
                public outcome?: ("ok"|"error");

                /**
                 * Encodes the specified Result message. Does not implicitly {@link ringfold.v1.AppendBatchResponse.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.AppendBatchResponse.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.AppendBatchResponse.Result;
            }
        }

        /** Consistency enum. */
        enum Consistency {
            CONSISTENCY_LINEARIZABLE = 0,
            CONSISTENCY_SESSION = 1,
            CONSISTENCY_EVENTUAL = 2
        }

        /** Properties of a GetRequest. */
        interface IGetRequest {

            /** GetRequest customerId */
            customerId?: (string|undefined);

            /** GetRequest aggregateType */
            aggregateType?: (string|undefined);

            /** GetRequest atRevision */
            atRevision?: (number|null|undefined);

            /** GetRequest atTimeMs */
            atTimeMs?: (number|null|undefined);

            /** GetRequest notModifiedSince */
            notModifiedSince?: (ringfold.v1.INotModifiedSince|undefined);

            /** GetRequest consistency */
            consistency?: (ringfold.v1.Consistency|undefined);

            /** GetRequest sessionToken */
            sessionToken?: (string|undefined);

            /** GetRequest space */
            space?: (string|undefined);
        }

        /** Represents a GetRequest. */
        class GetRequest implements IGetRequest {

            /**
             * Constructs a new GetRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IGetRequest);

            /** GetRequest customerId. */
            public customerId: string;

            /** GetRequest aggregateType. */
            public aggregateType: string;

            /** GetRequest atRevision. */
            public atRevision: (number|null);

            /** GetRequest atTimeMs. */
            public atTimeMs: (number|null);

            /** GetRequest notModifiedSince. */
            public notModifiedSince: ringfold.v1.NotModifiedSince;

            /** GetRequest consistency. */
            public consistency: ringfold.v1.Consistency;

            /** GetRequest sessionToken. */
            public sessionToken: string;

            /** GetRequest space. */
            public space: string;

            /** GetRequest asOf. */
            public asOf?: ("atRevision"|"atTimeMs");

            /**
             * Encodes the specified GetRequest message. Does not implicitly {@link ringfold.v1.GetRequest.verify|verify} messages.
             * @param message GetRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IGetRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.GetRequest;
        }

        /** Properties of a NotModifiedSince. */
        interface INotModifiedSince {

            /** NotModifiedSince revision */
            revision?: (number|undefined);

            /** NotModifiedSince stateVersion */
            stateVersion?: (number|undefined);

            /** NotModifiedSince sessionToken */
            sessionToken?: (string|undefined);
        }

        /** Represents a NotModifiedSince. */
        class NotModifiedSince implements INotModifiedSince {

            /**
             * Constructs a new NotModifiedSince.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.INotModifiedSince);

            /** NotModifiedSince revision. */
            public revision: number;

            /** NotModifiedSince stateVersion. */
            public stateVersion: number;

            /** NotModifiedSince sessionToken. */
            public sessionToken: string;

            /**
             * Encodes the specified NotModifiedSince message. Does not implicitly {@link ringfold.v1.NotModifiedSince.verify|verify} messages.
             * @param message NotModifiedSince message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.INotModifiedSince, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NotModifiedSince message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NotModifiedSince
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.NotModifiedSince;
        }

        /** Properties of a GetResponse. */
        interface IGetResponse {

            /** GetResponse status */
            status?: (ringfold.v1.GetResponse.Status|undefined);

            /** GetResponse state */
            state?: (Uint8Array|undefined);

            /** GetResponse revision */
            revision?: (number|undefined);

            /** GetResponse stateVersion */
            stateVersion?: (number|undefined);

            /** GetResponse sessionToken */
            sessionToken?: (string|undefined);

            /** GetResponse recordedAtMs */
            recordedAtMs?: (number|undefined);
        }

        /** Represents a GetResponse. */
        class GetResponse implements IGetResponse {

            /**
             * Constructs a new GetResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IGetResponse);

            /** GetResponse status. */
            public status: ringfold.v1.GetResponse.Status;

            /** GetResponse state. */
            public state: Uint8Array;

            /** GetResponse revision. */
            public revision: number;

            /** GetResponse stateVersion. */
            public stateVersion: number;

            /** GetResponse sessionToken. */
            public sessionToken: string;

            /** GetResponse recordedAtMs. */
            public recordedAtMs: number;

            /**
             * Encodes the specified GetResponse message. Does not implicitly {@link ringfold.v1.GetResponse.verify|verify} messages.
             * @param message GetResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IGetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.GetResponse;
        }

        namespace GetResponse {

            /** Status enum. */
            enum Status {
                STATUS_NOT_FOUND = 0,
                STATUS_FOUND = 1,
                STATUS_REMOVED = 2,
                STATUS_NOT_MODIFIED = 3
            }
        }

        /** Properties of a BatchGetRequest. */
        interface IBatchGetRequest {

            /** BatchGetRequest gets */
            gets?: (ringfold.v1.IGetRequest[]|undefined);
        }

        /** Represents a BatchGetRequest. */
        class BatchGetRequest implements IBatchGetRequest {

            /**
             * Constructs a new BatchGetRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IBatchGetRequest);

            /** BatchGetRequest gets. */
            public gets: ringfold.v1.GetRequest[];

            /**
             * Encodes the specified BatchGetRequest message. Does not implicitly {@link ringfold.v1.BatchGetRequest.verify|verify} messages.
             * @param message BatchGetRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IBatchGetRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchGetRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BatchGetRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BatchGetRequest;
        }

        /** Properties of a BatchGetResponse. */
        interface IBatchGetResponse {

            /** BatchGetResponse results */
            results?: (ringfold.v1.BatchGetResponse.IResult[]|undefined);
        }

        /** Represents a BatchGetResponse. */
        class BatchGetResponse implements IBatchGetResponse {

            /**
             * Constructs a new BatchGetResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IBatchGetResponse);

            /** BatchGetResponse results. */
            public results: ringfold.v1.BatchGetResponse.Result[];

            /**
             * Encodes the specified BatchGetResponse message. Does not implicitly {@link ringfold.v1.BatchGetResponse.verify|verify} messages.
             * @param message BatchGetResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IBatchGetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchGetResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BatchGetResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BatchGetResponse;
        }

        namespace BatchGetResponse {

            /** Properties of a Result. */
            interface IResult {

                /** Result ok */
                ok?: (ringfold.v1.IGetResponse|null|undefined);

                /** Result error */
                error?: (ringfold.v1.IErrorDetail|null|undefined);
            }

            /** Represents a Result. */
            class Result implements IResult {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.BatchGetResponse.IResult);

                /** Result ok. */
                public ok: (ringfold.v1.GetResponse|null);

                /** Result error. */
                public error: (ringfold.v1.ErrorDetail|null);

                /** Result outcome. */
                public outcome?: ("ok"|"error");

                /**
                 * Encodes the specified Result message. Does not implicitly {@link ringfold.v1.BatchGetResponse.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.BatchGetResponse.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.BatchGetResponse.Result;
            }
        }

        /** Direction enum. */
        enum Direction {
            DIRECTION_FORWARDS = 0,
            DIRECTION_BACKWARDS = 1
        }

        /** Properties of a ReadRequest. */
        interface IReadRequest {

            /** ReadRequest customerId */
            customerId?: (string|undefined);

            /** ReadRequest aggregateType */
            aggregateType?: (string|undefined);

            /** ReadRequest direction */
            direction?: (ringfold.v1.Direction|undefined);

            /** ReadRequest fromRevision */
            fromRevision?: (number|null|undefined);

            /** ReadRequest limit */
            limit?: (number|undefined);

            /** ReadRequest consistency */
            consistency?: (ringfold.v1.Consistency|undefined);

            /** ReadRequest sessionToken */
            sessionToken?: (string|undefined);

            /** ReadRequest space */
            space?: (string|undefined);

            /** ReadRequest toRevision */
            toRevision?: (number|null|undefined);

            /** ReadRequest asStored */
            asStored?: (boolean|undefined);
        }

        /** Represents a ReadRequest. */
        class ReadRequest implements IReadRequest {

            /**
             * Constructs a new ReadRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadRequest);

            /** ReadRequest customerId. */
            public customerId: string;

            /** ReadRequest aggregateType. */
            public aggregateType: string;

            /** ReadRequest direction. */
            public direction: ringfold.v1.Direction;

            /** ReadRequest fromRevision. */
            public fromRevision: (number|null);

            /** ReadRequest limit. */
            public limit: number;

            /** ReadRequest consistency. */
            public consistency: ringfold.v1.Consistency;

            /** ReadRequest sessionToken. */
            public sessionToken: string;

            /** ReadRequest space. */
            public space: string;

            /** ReadRequest toRevision. */
            public toRevision: (number|null);

            /** ReadRequest asStored. */
            public asStored: boolean;

            /**
             * Encodes the specified ReadRequest message. Does not implicitly {@link ringfold.v1.ReadRequest.verify|verify} messages.
             * @param message ReadRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadRequest;
        }

        /** Properties of a ReadResponse. */
        interface IReadResponse {

            /** ReadResponse events */
            events?: (ringfold.v1.IRecordedEvent[]|undefined);

            /** ReadResponse lastRevision */
            lastRevision?: (number|null|undefined);
        }

        /** Represents a ReadResponse. */
        class ReadResponse implements IReadResponse {

            /**
             * Constructs a new ReadResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadResponse);

            /** ReadResponse events. */
            public events: ringfold.v1.RecordedEvent[];

            /** ReadResponse lastRevision. */
            public lastRevision: (number|null);

            /**
             * Encodes the specified ReadResponse message. Does not implicitly {@link ringfold.v1.ReadResponse.verify|verify} messages.
             * @param message ReadResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadResponse;
        }

        /** Properties of a SubscribeRequest. */
        interface ISubscribeRequest {

            /** SubscribeRequest beginning */
            beginning?: (ringfold.v1.IEmpty|null|undefined);

            /** SubscribeRequest now */
            now?: (ringfold.v1.IEmpty|null|undefined);

            /** SubscribeRequest checkpoint */
            checkpoint?: (string|null|undefined);

            /** SubscribeRequest partitions */
            partitions?: (number[]|undefined);

            /** SubscribeRequest aggregateTypes */
            aggregateTypes?: (string[]|undefined);

            /** SubscribeRequest eventTypes */
            eventTypes?: (string[]|undefined);

            /** SubscribeRequest space */
            space?: (string|undefined);

            /** SubscribeRequest asStored */
            asStored?: (boolean|undefined);

            /** SubscribeRequest removals */
            removals?: (boolean|undefined);
        }

        /** Represents a SubscribeRequest. */
        class SubscribeRequest implements ISubscribeRequest {

            /**
             * Constructs a new SubscribeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISubscribeRequest);

            /** SubscribeRequest beginning. */
            public beginning: (ringfold.v1.Empty|null);

            /** SubscribeRequest now. */
            public now: (ringfold.v1.Empty|null);

            /** SubscribeRequest checkpoint. */
            public checkpoint: (string|null);

            /** SubscribeRequest partitions. */
            public partitions: number[];

            /** SubscribeRequest aggregateTypes. */
            public aggregateTypes: string[];

            /** SubscribeRequest eventTypes. */
            public eventTypes: string[];

            /** SubscribeRequest space. */
            public space: string;

            /** SubscribeRequest asStored. */
            public asStored: boolean;

            /** SubscribeRequest removals. */
            public removals: boolean;

            /** SubscribeRequest start. */
            public start?: ("beginning"|"now"|"checkpoint");

            /**
             * Encodes the specified SubscribeRequest message. Does not implicitly {@link ringfold.v1.SubscribeRequest.verify|verify} messages.
             * @param message SubscribeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISubscribeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SubscribeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SubscribeRequest;
        }

        /** Properties of a SubscribeResponse. */
        interface ISubscribeResponse {

            /** SubscribeResponse events */
            events?: (ringfold.v1.ISubscribedEvent[]|undefined);

            /** SubscribeResponse checkpoint */
            checkpoint?: (string|undefined);

            /** SubscribeResponse caughtUp */
            caughtUp?: (boolean|undefined);

            /** SubscribeResponse removals */
            removals?: (ringfold.v1.ISubscribedRemoval[]|undefined);

            /** SubscribeResponse tellsRemovals */
            tellsRemovals?: (boolean|undefined);
        }

        /** Represents a SubscribeResponse. */
        class SubscribeResponse implements ISubscribeResponse {

            /**
             * Constructs a new SubscribeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISubscribeResponse);

            /** SubscribeResponse events. */
            public events: ringfold.v1.SubscribedEvent[];

            /** SubscribeResponse checkpoint. */
            public checkpoint: string;

            /** SubscribeResponse caughtUp. */
            public caughtUp: boolean;

            /** SubscribeResponse removals. */
            public removals: ringfold.v1.SubscribedRemoval[];

            /** SubscribeResponse tellsRemovals. */
            public tellsRemovals: boolean;

            /**
             * Encodes the specified SubscribeResponse message. Does not implicitly {@link ringfold.v1.SubscribeResponse.verify|verify} messages.
             * @param message SubscribeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISubscribeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SubscribeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SubscribeResponse;
        }

        /** Properties of a SubscribedEvent. */
        interface ISubscribedEvent {

            /** SubscribedEvent event */
            event?: (ringfold.v1.IRecordedEvent|undefined);

            /** SubscribedEvent partition */
            partition?: (number|undefined);

            /** SubscribedEvent cursor */
            cursor?: (Uint8Array|undefined);
        }

        /** Represents a SubscribedEvent. */
        class SubscribedEvent implements ISubscribedEvent {

            /**
             * Constructs a new SubscribedEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISubscribedEvent);

            /** SubscribedEvent event. */
            public event: ringfold.v1.RecordedEvent;

            /** SubscribedEvent partition. */
            public partition: number;

            /** SubscribedEvent cursor. */
            public cursor: Uint8Array;

            /**
             * Encodes the specified SubscribedEvent message. Does not implicitly {@link ringfold.v1.SubscribedEvent.verify|verify} messages.
             * @param message SubscribedEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISubscribedEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribedEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SubscribedEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SubscribedEvent;
        }

        /** Properties of a SubscribedRemoval. */
        interface ISubscribedRemoval {

            /** SubscribedRemoval removal */
            removal?: (ringfold.v1.IStreamRemoval|undefined);

            /** SubscribedRemoval partition */
            partition?: (number|undefined);

            /** SubscribedRemoval cursor */
            cursor?: (Uint8Array|undefined);
        }

        /** Represents a SubscribedRemoval. */
        class SubscribedRemoval implements ISubscribedRemoval {

            /**
             * Constructs a new SubscribedRemoval.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ISubscribedRemoval);

            /** SubscribedRemoval removal. */
            public removal: ringfold.v1.StreamRemoval;

            /** SubscribedRemoval partition. */
            public partition: number;

            /** SubscribedRemoval cursor. */
            public cursor: Uint8Array;

            /**
             * Encodes the specified SubscribedRemoval message. Does not implicitly {@link ringfold.v1.SubscribedRemoval.verify|verify} messages.
             * @param message SubscribedRemoval message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ISubscribedRemoval, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubscribedRemoval message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SubscribedRemoval
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.SubscribedRemoval;
        }

        /** Properties of a RemoveRequest. */
        interface IRemoveRequest {

            /** RemoveRequest customerId */
            customerId?: (string|undefined);

            /** RemoveRequest aggregateType */
            aggregateType?: (string|undefined);

            /** RemoveRequest expectedRevision */
            expectedRevision?: (number|null|undefined);

            /** RemoveRequest space */
            space?: (string|undefined);
        }

        /** Represents a RemoveRequest. */
        class RemoveRequest implements IRemoveRequest {

            /**
             * Constructs a new RemoveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRemoveRequest);

            /** RemoveRequest customerId. */
            public customerId: string;

            /** RemoveRequest aggregateType. */
            public aggregateType: string;

            /** RemoveRequest expectedRevision. */
            public expectedRevision: (number|null);

            /** RemoveRequest space. */
            public space: string;

            /**
             * Encodes the specified RemoveRequest message. Does not implicitly {@link ringfold.v1.RemoveRequest.verify|verify} messages.
             * @param message RemoveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRemoveRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RemoveRequest;
        }

        /** Properties of a RemoveResponse. */
        interface IRemoveResponse {

            /** RemoveResponse removedStreams */
            removedStreams?: (number|undefined);

            /** RemoveResponse sessionToken */
            sessionToken?: (string|undefined);

            /** RemoveResponse removedValues */
            removedValues?: (number|undefined);
        }

        /** Represents a RemoveResponse. */
        class RemoveResponse implements IRemoveResponse {

            /**
             * Constructs a new RemoveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRemoveResponse);

            /** RemoveResponse removedStreams. */
            public removedStreams: number;

            /** RemoveResponse sessionToken. */
            public sessionToken: string;

            /** RemoveResponse removedValues. */
            public removedValues: number;

            /**
             * Encodes the specified RemoveResponse message. Does not implicitly {@link ringfold.v1.RemoveResponse.verify|verify} messages.
             * @param message RemoveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRemoveResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RemoveResponse;
        }

        /** Properties of an ExplainRequest. */
        interface IExplainRequest {

            /** ExplainRequest customerId */
            customerId?: (string|undefined);

            /** ExplainRequest aggregateType */
            aggregateType?: (string|undefined);

            /** ExplainRequest path */
            path?: (string[]|undefined);

            /** ExplainRequest atRevision */
            atRevision?: (number|null|undefined);

            /** ExplainRequest space */
            space?: (string|undefined);
        }

        /** Represents an ExplainRequest. */
        class ExplainRequest implements IExplainRequest {

            /**
             * Constructs a new ExplainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExplainRequest);

            /** ExplainRequest customerId. */
            public customerId: string;

            /** ExplainRequest aggregateType. */
            public aggregateType: string;

            /** ExplainRequest path. */
            public path: string[];

            /** ExplainRequest atRevision. */
            public atRevision: (number|null);

            /** ExplainRequest space. */
            public space: string;

            /**
             * Encodes the specified ExplainRequest message. Does not implicitly {@link ringfold.v1.ExplainRequest.verify|verify} messages.
             * @param message ExplainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExplainRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExplainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExplainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExplainRequest;
        }

        /** Properties of an ExplainResponse. */
        interface IExplainResponse {

            /** ExplainResponse value */
            value?: (Uint8Array|undefined);

            /** ExplainResponse events */
            events?: (ringfold.v1.IRecordedEvent[]|undefined);

            /** ExplainResponse revision */
            revision?: (number|undefined);
        }

        /** Represents an ExplainResponse. */
        class ExplainResponse implements IExplainResponse {

            /**
             * Constructs a new ExplainResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExplainResponse);

            /** ExplainResponse value. */
            public value: Uint8Array;

            /** ExplainResponse events. */
            public events: ringfold.v1.RecordedEvent[];

            /** ExplainResponse revision. */
            public revision: number;

            /**
             * Encodes the specified ExplainResponse message. Does not implicitly {@link ringfold.v1.ExplainResponse.verify|verify} messages.
             * @param message ExplainResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExplainResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExplainResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExplainResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExplainResponse;
        }

        /** Properties of an ExportRequest. */
        interface IExportRequest {

            /** ExportRequest partition */
            partition?: (number|null|undefined);

            /** ExportRequest customerId */
            customerId?: (string|null|undefined);

            /** ExportRequest space */
            space?: (string|undefined);

            /** ExportRequest after */
            after?: (Uint8Array|undefined);

            /** ExportRequest lastHash */
            lastHash?: (number|null|undefined);
        }

        /** Represents an ExportRequest. */
        class ExportRequest implements IExportRequest {

            /**
             * Constructs a new ExportRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExportRequest);

            /** ExportRequest partition. */
            public partition: (number|null);

            /** ExportRequest customerId. */
            public customerId: (string|null);

            /** ExportRequest space. */
            public space: string;

            /** ExportRequest after. */
            public after: Uint8Array;

            /** ExportRequest lastHash. */
            public lastHash: (number|null);

            /** ExportRequest what. */
            public what?: ("partition"|"customerId");

            /**
             * Encodes the specified ExportRequest message. Does not implicitly {@link ringfold.v1.ExportRequest.verify|verify} messages.
             * @param message ExportRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExportRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExportRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExportRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExportRequest;
        }

        /** Properties of an ExportResponse. */
        interface IExportResponse {

            /** ExportResponse customers */
            customers?: (ringfold.v1.ICustomerHistory[]|undefined);

            /** ExportResponse cursor */
            cursor?: (Uint8Array|undefined);
        }

        /** Represents an ExportResponse. */
        class ExportResponse implements IExportResponse {

            /**
             * Constructs a new ExportResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IExportResponse);

            /** ExportResponse customers. */
            public customers: ringfold.v1.CustomerHistory[];

            /** ExportResponse cursor. */
            public cursor: Uint8Array;

            /**
             * Encodes the specified ExportResponse message. Does not implicitly {@link ringfold.v1.ExportResponse.verify|verify} messages.
             * @param message ExportResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IExportResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExportResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExportResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ExportResponse;
        }

        /** Properties of a CustomerHistory. */
        interface ICustomerHistory {

            /** CustomerHistory customerId */
            customerId?: (string|undefined);

            /** CustomerHistory customerHash */
            customerHash?: (number|undefined);

            /** CustomerHistory customerDigest */
            customerDigest?: (Uint8Array|undefined);

            /** CustomerHistory removals */
            removals?: (ringfold.v1.IStreamRemoval[]|undefined);

            /** CustomerHistory removedAppends */
            removedAppends?: (ringfold.v1.CustomerHistory.IRemovedAppend[]|undefined);

            /** CustomerHistory events */
            events?: (ringfold.v1.IRecordedEvent[]|undefined);

            /** CustomerHistory afterAppendId */
            afterAppendId?: (Uint8Array|undefined);

            /** CustomerHistory values */
            values?: (ringfold.v1.CustomerHistory.IValue[]|undefined);

            /** CustomerHistory removedValueVersion */
            removedValueVersion?: (number|undefined);

            /** CustomerHistory earlierStates */
            earlierStates?: (ringfold.v1.CustomerHistory.IEarlierState[]|undefined);

            /** CustomerHistory knownAppends */
            knownAppends?: (ringfold.v1.CustomerHistory.IKnownAppend[]|undefined);

            /** CustomerHistory revivesValues */
            revivesValues?: (boolean|undefined);
        }

        /** Represents a CustomerHistory. */
        class CustomerHistory implements ICustomerHistory {

            /**
             * Constructs a new CustomerHistory.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ICustomerHistory);

            /** CustomerHistory customerId. */
            public customerId: string;

            /** CustomerHistory customerHash. */
            public customerHash: number;

            /** CustomerHistory customerDigest. */
            public customerDigest: Uint8Array;

            /** CustomerHistory removals. */
            public removals: ringfold.v1.StreamRemoval[];

            /** CustomerHistory removedAppends. */
            public removedAppends: ringfold.v1.CustomerHistory.RemovedAppend[];

            /** CustomerHistory events. */
            public events: ringfold.v1.RecordedEvent[];

            /** CustomerHistory afterAppendId. */
            public afterAppendId: Uint8Array;

            /** CustomerHistory values. */
            public values: ringfold.v1.CustomerHistory.Value[];

            /** CustomerHistory removedValueVersion. */
            public removedValueVersion: number;

            /** CustomerHistory earlierStates. */
            public earlierStates: ringfold.v1.CustomerHistory.EarlierState[];

            /** CustomerHistory knownAppends. */
            public knownAppends: ringfold.v1.CustomerHistory.KnownAppend[];

            /** CustomerHistory revivesValues. */
            public revivesValues: boolean;

            /**
             * Encodes the specified CustomerHistory message. Does not implicitly {@link ringfold.v1.CustomerHistory.verify|verify} messages.
             * @param message CustomerHistory message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ICustomerHistory, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CustomerHistory message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CustomerHistory
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.CustomerHistory;
        }

        namespace CustomerHistory {

            /** Properties of a RemovedAppend. */
            interface IRemovedAppend {

                /** RemovedAppend appendId */
                appendId?: (Uint8Array|undefined);

                /** RemovedAppend firstRevision */
                firstRevision?: (number|undefined);

                /** RemovedAppend lastRevision */
                lastRevision?: (number|undefined);

                /** RemovedAppend requestDigest */
                requestDigest?: (Uint8Array|undefined);
            }

            /** Represents a RemovedAppend. */
            class RemovedAppend implements IRemovedAppend {

                /**
                 * Constructs a new RemovedAppend.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.CustomerHistory.IRemovedAppend);

                /** RemovedAppend appendId. */
                public appendId: Uint8Array;

                /** RemovedAppend firstRevision. */
                public firstRevision: number;

                /** RemovedAppend lastRevision. */
                public lastRevision: number;

                /** RemovedAppend requestDigest. */
                public requestDigest: Uint8Array;

                /**
                 * Encodes the specified RemovedAppend message. Does not implicitly {@link ringfold.v1.CustomerHistory.RemovedAppend.verify|verify} messages.
                 * @param message RemovedAppend message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.CustomerHistory.IRemovedAppend, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RemovedAppend message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RemovedAppend
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.CustomerHistory.RemovedAppend;
            }

            /** Properties of a KnownAppend. */
            interface IKnownAppend {

                /** KnownAppend appendId */
                appendId?: (Uint8Array|undefined);

                /** KnownAppend requestDigest */
                requestDigest?: (Uint8Array|undefined);

                /** KnownAppend valueVersion */
                valueVersion?: (number|undefined);

                /** KnownAppend hasNoEvents */
                hasNoEvents?: (boolean|undefined);
            }

            /** Represents a KnownAppend. */
            class KnownAppend implements IKnownAppend {

                /**
                 * Constructs a new KnownAppend.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.CustomerHistory.IKnownAppend);

                /** KnownAppend appendId. */
                public appendId: Uint8Array;

                /** KnownAppend requestDigest. */
                public requestDigest: Uint8Array;

                /** KnownAppend valueVersion. */
                public valueVersion: number;

                /** KnownAppend hasNoEvents. */
                public hasNoEvents: boolean;

                /**
                 * Encodes the specified KnownAppend message. Does not implicitly {@link ringfold.v1.CustomerHistory.KnownAppend.verify|verify} messages.
                 * @param message KnownAppend message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.CustomerHistory.IKnownAppend, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a KnownAppend message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns KnownAppend
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.CustomerHistory.KnownAppend;
            }

            /** Properties of an EarlierState. */
            interface IEarlierState {

                /** EarlierState aggregateType */
                aggregateType?: (string|undefined);

                /** EarlierState revision */
                revision?: (number|undefined);

                /** EarlierState recordedAtMs */
                recordedAtMs?: (number|undefined);

                /** EarlierState state */
                state?: (Uint8Array|undefined);

                /** EarlierState stateVersion */
                stateVersion?: (number|undefined);
            }

            /** Represents an EarlierState. */
            class EarlierState implements IEarlierState {

                /**
                 * Constructs a new EarlierState.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.CustomerHistory.IEarlierState);

                /** EarlierState aggregateType. */
                public aggregateType: string;

                /** EarlierState revision. */
                public revision: number;

                /** EarlierState recordedAtMs. */
                public recordedAtMs: number;

                /** EarlierState state. */
                public state: Uint8Array;

                /** EarlierState stateVersion. */
                public stateVersion: number;

                /**
                 * Encodes the specified EarlierState message. Does not implicitly {@link ringfold.v1.CustomerHistory.EarlierState.verify|verify} messages.
                 * @param message EarlierState message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.CustomerHistory.IEarlierState, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an EarlierState message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns EarlierState
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.CustomerHistory.EarlierState;
            }

            /** Properties of a Value. */
            interface IValue {

                /** Value name */
                name?: (string|undefined);

                /** Value value */
                value?: (Uint8Array|undefined);

                /** Value version */
                version?: (number|undefined);

                /** Value expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Value. */
            class Value implements IValue {

                /**
                 * Constructs a new Value.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.CustomerHistory.IValue);

                /** Value name. */
                public name: string;

                /** Value value. */
                public value: Uint8Array;

                /** Value version. */
                public version: number;

                /** Value expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Value message. Does not implicitly {@link ringfold.v1.CustomerHistory.Value.verify|verify} messages.
                 * @param message Value message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.CustomerHistory.IValue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Value message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Value
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.CustomerHistory.Value;
            }
        }

        /** Properties of a RestoreRequest. */
        interface IRestoreRequest {

            /** RestoreRequest customers */
            customers?: (ringfold.v1.ICustomerHistory[]|undefined);
        }

        /** Represents a RestoreRequest. */
        class RestoreRequest implements IRestoreRequest {

            /**
             * Constructs a new RestoreRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRestoreRequest);

            /** RestoreRequest customers. */
            public customers: ringfold.v1.CustomerHistory[];

            /**
             * Encodes the specified RestoreRequest message. Does not implicitly {@link ringfold.v1.RestoreRequest.verify|verify} messages.
             * @param message RestoreRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRestoreRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoreRequest;
        }

        /** Properties of a RestoreResponse. */
        interface IRestoreResponse {

            /** RestoreResponse results */
            results?: (ringfold.v1.RestoreResponse.IResult[]|undefined);
        }

        /** Represents a RestoreResponse. */
        class RestoreResponse implements IRestoreResponse {

            /**
             * Constructs a new RestoreResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRestoreResponse);

            /** RestoreResponse results. */
            public results: ringfold.v1.RestoreResponse.Result[];

            /**
             * Encodes the specified RestoreResponse message. Does not implicitly {@link ringfold.v1.RestoreResponse.verify|verify} messages.
             * @param message RestoreResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRestoreResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoreResponse;
        }

        namespace RestoreResponse {

            /** Properties of a Result. */
            interface IResult {

                /** Result ok */
                ok?: (ringfold.v1.IRestoredHistory|null|undefined);

                /** Result error */
                error?: (ringfold.v1.IErrorDetail|null|undefined);
            }

            /** Represents a Result. */
            class Result implements IResult {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.RestoreResponse.IResult);

                /** Result ok. */
                public ok: (ringfold.v1.RestoredHistory|null);

                /** Result error. */
                public error: (ringfold.v1.ErrorDetail|null);

                /** Result outcome. */
                public outcome?: ("ok"|"error");

                /**
                 * Encodes the specified Result message. Does not implicitly {@link ringfold.v1.RestoreResponse.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.RestoreResponse.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoreResponse.Result;
            }
        }

        /** Properties of a RestoreBackupRequest. */
        interface IRestoreBackupRequest {

            /** RestoreBackupRequest step */
            step?: (Uint8Array|undefined);
        }

        /** Represents a RestoreBackupRequest. */
        class RestoreBackupRequest implements IRestoreBackupRequest {

            /**
             * Constructs a new RestoreBackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRestoreBackupRequest);

            /** RestoreBackupRequest step. */
            public step: Uint8Array;

            /**
             * Encodes the specified RestoreBackupRequest message. Does not implicitly {@link ringfold.v1.RestoreBackupRequest.verify|verify} messages.
             * @param message RestoreBackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRestoreBackupRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreBackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreBackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoreBackupRequest;
        }

        /** Properties of a RestoreBackupResponse. */
        interface IRestoreBackupResponse {

            /** RestoreBackupResponse answer */
            answer?: (Uint8Array|undefined);
        }

        /** Represents a RestoreBackupResponse. */
        class RestoreBackupResponse implements IRestoreBackupResponse {

            /**
             * Constructs a new RestoreBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRestoreBackupResponse);

            /** RestoreBackupResponse answer. */
            public answer: Uint8Array;

            /**
             * Encodes the specified RestoreBackupResponse message. Does not implicitly {@link ringfold.v1.RestoreBackupResponse.verify|verify} messages.
             * @param message RestoreBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRestoreBackupResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoreBackupResponse;
        }

        /** Properties of a RestoredHistory. */
        interface IRestoredHistory {

            /** RestoredHistory events */
            events?: (number|undefined);

            /** RestoredHistory repeatedEvents */
            repeatedEvents?: (number|undefined);

            /** RestoredHistory movedEvents */
            movedEvents?: (number|undefined);

            /** RestoredHistory removedEvents */
            removedEvents?: (number|undefined);

            /** RestoredHistory removals */
            removals?: (number|undefined);

            /** RestoredHistory sessionToken */
            sessionToken?: (string|undefined);

            /** RestoredHistory values */
            values?: (number|undefined);

            /** RestoredHistory repeatedValues */
            repeatedValues?: (number|undefined);

            /** RestoredHistory removedValues */
            removedValues?: (number|undefined);
        }

        /** Represents a RestoredHistory. */
        class RestoredHistory implements IRestoredHistory {

            /**
             * Constructs a new RestoredHistory.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IRestoredHistory);

            /** RestoredHistory events. */
            public events: number;

            /** RestoredHistory repeatedEvents. */
            public repeatedEvents: number;

            /** RestoredHistory movedEvents. */
            public movedEvents: number;

            /** RestoredHistory removedEvents. */
            public removedEvents: number;

            /** RestoredHistory removals. */
            public removals: number;

            /** RestoredHistory sessionToken. */
            public sessionToken: string;

            /** RestoredHistory values. */
            public values: number;

            /** RestoredHistory repeatedValues. */
            public repeatedValues: number;

            /** RestoredHistory removedValues. */
            public removedValues: number;

            /**
             * Encodes the specified RestoredHistory message. Does not implicitly {@link ringfold.v1.RestoredHistory.verify|verify} messages.
             * @param message RestoredHistory message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IRestoredHistory, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoredHistory message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoredHistory
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.RestoredHistory;
        }

        /** Properties of a WriteRequest. */
        interface IWriteRequest {

            /** WriteRequest customerId */
            customerId?: (string|undefined);

            /** WriteRequest appendId */
            appendId?: (Uint8Array|undefined);

            /** WriteRequest streams */
            streams?: (ringfold.v1.WriteRequest.IStream[]|undefined);

            /** WriteRequest values */
            values?: (ringfold.v1.IValueChange[]|undefined);

            /** WriteRequest space */
            space?: (string|undefined);
        }

        /** Represents a WriteRequest. */
        class WriteRequest implements IWriteRequest {

            /**
             * Constructs a new WriteRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWriteRequest);

            /** WriteRequest customerId. */
            public customerId: string;

            /** WriteRequest appendId. */
            public appendId: Uint8Array;

            /** WriteRequest streams. */
            public streams: ringfold.v1.WriteRequest.Stream[];

            /** WriteRequest values. */
            public values: ringfold.v1.ValueChange[];

            /** WriteRequest space. */
            public space: string;

            /**
             * Encodes the specified WriteRequest message. Does not implicitly {@link ringfold.v1.WriteRequest.verify|verify} messages.
             * @param message WriteRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWriteRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WriteRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WriteRequest;
        }

        namespace WriteRequest {

            /** Properties of a Stream. */
            interface IStream {

                /** Stream aggregateType */
                aggregateType?: (string|undefined);

                /** Stream expectedRevision */
                expectedRevision?: (ringfold.v1.IExpectedRevision|undefined);

                /** Stream events */
                events?: (ringfold.v1.IProposedEvent[]|undefined);
            }

            /** Represents a Stream. */
            class Stream implements IStream {

                /**
                 * Constructs a new Stream.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.WriteRequest.IStream);

                /** Stream aggregateType. */
                public aggregateType: string;

                /** Stream expectedRevision. */
                public expectedRevision: ringfold.v1.ExpectedRevision;

                /** Stream events. */
                public events: ringfold.v1.ProposedEvent[];

                /**
                 * Encodes the specified Stream message. Does not implicitly {@link ringfold.v1.WriteRequest.Stream.verify|verify} messages.
                 * @param message Stream message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.WriteRequest.IStream, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Stream message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Stream
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WriteRequest.Stream;
            }
        }

        /** Properties of a ValueChange. */
        interface IValueChange {

            /** ValueChange name */
            name?: (string|undefined);

            /** ValueChange value */
            value?: (Uint8Array|null|undefined);

            /** ValueChange expectedVersion */
            expectedVersion?: (number|null|undefined);

            /** ValueChange ttlMs */
            ttlMs?: (number|undefined);
        }

        /** Represents a ValueChange. */
        class ValueChange implements IValueChange {

            /**
             * Constructs a new ValueChange.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IValueChange);

            /** ValueChange name. */
            public name: string;

            /** ValueChange value. */
            public value: (Uint8Array|null);

            /** ValueChange expectedVersion. */
            public expectedVersion: (number|null);

            /** ValueChange ttlMs. */
            public ttlMs: number;

            /**
             * Encodes the specified ValueChange message. Does not implicitly {@link ringfold.v1.ValueChange.verify|verify} messages.
             * @param message ValueChange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IValueChange, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ValueChange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ValueChange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ValueChange;
        }

        /** Properties of a WriteResponse. */
        interface IWriteResponse {

            /** WriteResponse streams */
            streams?: (ringfold.v1.WriteResponse.IStream[]|undefined);

            /** WriteResponse valueVersion */
            valueVersion?: (number|undefined);

            /** WriteResponse sessionToken */
            sessionToken?: (string|undefined);

            /** WriteResponse repeated */
            repeated?: (boolean|undefined);
        }

        /** Represents a WriteResponse. */
        class WriteResponse implements IWriteResponse {

            /**
             * Constructs a new WriteResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IWriteResponse);

            /** WriteResponse streams. */
            public streams: ringfold.v1.WriteResponse.Stream[];

            /** WriteResponse valueVersion. */
            public valueVersion: number;

            /** WriteResponse sessionToken. */
            public sessionToken: string;

            /** WriteResponse repeated. */
            public repeated: boolean;

            /**
             * Encodes the specified WriteResponse message. Does not implicitly {@link ringfold.v1.WriteResponse.verify|verify} messages.
             * @param message WriteResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IWriteResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WriteResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WriteResponse;
        }

        namespace WriteResponse {

            /** Properties of a Stream. */
            interface IStream {

                /** Stream firstRevision */
                firstRevision?: (number|undefined);

                /** Stream lastRevision */
                lastRevision?: (number|undefined);

                /** Stream beganStream */
                beganStream?: (boolean|undefined);

                /** Stream filteredEvents */
                filteredEvents?: (number|undefined);
            }

            /** Represents a Stream. */
            class Stream implements IStream {

                /**
                 * Constructs a new Stream.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.WriteResponse.IStream);

                /** Stream firstRevision. */
                public firstRevision: number;

                /** Stream lastRevision. */
                public lastRevision: number;

                /** Stream beganStream. */
                public beganStream: boolean;

                /** Stream filteredEvents. */
                public filteredEvents: number;

                /**
                 * Encodes the specified Stream message. Does not implicitly {@link ringfold.v1.WriteResponse.Stream.verify|verify} messages.
                 * @param message Stream message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.WriteResponse.IStream, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Stream message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Stream
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.WriteResponse.Stream;
            }
        }

        /** Properties of a GetValuesRequest. */
        interface IGetValuesRequest {

            /** GetValuesRequest customerId */
            customerId?: (string|undefined);

            /** GetValuesRequest names */
            names?: (string[]|undefined);

            /** GetValuesRequest namesOnly */
            namesOnly?: (boolean|undefined);

            /** GetValuesRequest consistency */
            consistency?: (ringfold.v1.Consistency|undefined);

            /** GetValuesRequest sessionToken */
            sessionToken?: (string|undefined);

            /** GetValuesRequest space */
            space?: (string|undefined);
        }

        /** Represents a GetValuesRequest. */
        class GetValuesRequest implements IGetValuesRequest {

            /**
             * Constructs a new GetValuesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IGetValuesRequest);

            /** GetValuesRequest customerId. */
            public customerId: string;

            /** GetValuesRequest names. */
            public names: string[];

            /** GetValuesRequest namesOnly. */
            public namesOnly: boolean;

            /** GetValuesRequest consistency. */
            public consistency: ringfold.v1.Consistency;

            /** GetValuesRequest sessionToken. */
            public sessionToken: string;

            /** GetValuesRequest space. */
            public space: string;

            /**
             * Encodes the specified GetValuesRequest message. Does not implicitly {@link ringfold.v1.GetValuesRequest.verify|verify} messages.
             * @param message GetValuesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IGetValuesRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetValuesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetValuesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.GetValuesRequest;
        }

        /** Properties of a GetValuesResponse. */
        interface IGetValuesResponse {

            /** GetValuesResponse values */
            values?: (ringfold.v1.GetValuesResponse.IValue[]|undefined);

            /** GetValuesResponse sessionToken */
            sessionToken?: (string|undefined);
        }

        /** Represents a GetValuesResponse. */
        class GetValuesResponse implements IGetValuesResponse {

            /**
             * Constructs a new GetValuesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IGetValuesResponse);

            /** GetValuesResponse values. */
            public values: ringfold.v1.GetValuesResponse.Value[];

            /** GetValuesResponse sessionToken. */
            public sessionToken: string;

            /**
             * Encodes the specified GetValuesResponse message. Does not implicitly {@link ringfold.v1.GetValuesResponse.verify|verify} messages.
             * @param message GetValuesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IGetValuesResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetValuesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetValuesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.GetValuesResponse;
        }

        namespace GetValuesResponse {

            /** Properties of a Value. */
            interface IValue {

                /** Value name */
                name?: (string|undefined);

                /** Value value */
                value?: (Uint8Array|undefined);

                /** Value version */
                version?: (number|undefined);

                /** Value expiresAtMs */
                expiresAtMs?: (number|undefined);
            }

            /** Represents a Value. */
            class Value implements IValue {

                /**
                 * Constructs a new Value.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.GetValuesResponse.IValue);

                /** Value name. */
                public name: string;

                /** Value value. */
                public value: Uint8Array;

                /** Value version. */
                public version: number;

                /** Value expiresAtMs. */
                public expiresAtMs: number;

                /**
                 * Encodes the specified Value message. Does not implicitly {@link ringfold.v1.GetValuesResponse.Value.verify|verify} messages.
                 * @param message Value message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.GetValuesResponse.IValue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Value message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Value
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.GetValuesResponse.Value;
            }
        }

        /** Properties of a KeySelection. */
        interface IKeySelection {

            /** KeySelection equals */
            equals?: (Uint8Array|undefined);

            /** KeySelection prefix */
            prefix?: (Uint8Array|undefined);

            /** KeySelection from */
            from?: (Uint8Array|undefined);

            /** KeySelection to */
            to?: (Uint8Array|undefined);
        }

        /** Represents a KeySelection. */
        class KeySelection implements IKeySelection {

            /**
             * Constructs a new KeySelection.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IKeySelection);

            /** KeySelection equals. */
            public equals: Uint8Array;

            /** KeySelection prefix. */
            public prefix: Uint8Array;

            /** KeySelection from. */
            public from: Uint8Array;

            /** KeySelection to. */
            public to: Uint8Array;

            /**
             * Encodes the specified KeySelection message. Does not implicitly {@link ringfold.v1.KeySelection.verify|verify} messages.
             * @param message KeySelection message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IKeySelection, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeySelection message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeySelection
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.KeySelection;
        }

        /** Properties of a FindRequest. */
        interface IFindRequest {

            /** FindRequest index */
            index?: (string|undefined);

            /** FindRequest keys */
            keys?: (ringfold.v1.IKeySelection|undefined);

            /** FindRequest limit */
            limit?: (number|undefined);

            /** FindRequest pageToken */
            pageToken?: (string|undefined);

            /** FindRequest descending */
            descending?: (boolean|undefined);

            /** FindRequest space */
            space?: (string|undefined);
        }

        /** Represents a FindRequest. */
        class FindRequest implements IFindRequest {

            /**
             * Constructs a new FindRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IFindRequest);

            /** FindRequest index. */
            public index: string;

            /** FindRequest keys. */
            public keys: ringfold.v1.KeySelection;

            /** FindRequest limit. */
            public limit: number;

            /** FindRequest pageToken. */
            public pageToken: string;

            /** FindRequest descending. */
            public descending: boolean;

            /** FindRequest space. */
            public space: string;

            /**
             * Encodes the specified FindRequest message. Does not implicitly {@link ringfold.v1.FindRequest.verify|verify} messages.
             * @param message FindRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IFindRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FindRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FindRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FindRequest;
        }

        /** Properties of a FindResponse. */
        interface IFindResponse {

            /** FindResponse customers */
            customers?: (ringfold.v1.FindResponse.IFound[]|undefined);

            /** FindResponse nextPageToken */
            nextPageToken?: (string|undefined);
        }

        /** Represents a FindResponse. */
        class FindResponse implements IFindResponse {

            /**
             * Constructs a new FindResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IFindResponse);

            /** FindResponse customers. */
            public customers: ringfold.v1.FindResponse.Found[];

            /** FindResponse nextPageToken. */
            public nextPageToken: string;

            /**
             * Encodes the specified FindResponse message. Does not implicitly {@link ringfold.v1.FindResponse.verify|verify} messages.
             * @param message FindResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IFindResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FindResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FindResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FindResponse;
        }

        namespace FindResponse {

            /** Properties of a Found. */
            interface IFound {

                /** Found customerId */
                customerId?: (string|undefined);

                /** Found key */
                key?: (Uint8Array|undefined);
            }

            /** Represents a Found. */
            class Found implements IFound {

                /**
                 * Constructs a new Found.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.FindResponse.IFound);

                /** Found customerId. */
                public customerId: string;

                /** Found key. */
                public key: Uint8Array;

                /**
                 * Encodes the specified Found message. Does not implicitly {@link ringfold.v1.FindResponse.Found.verify|verify} messages.
                 * @param message Found message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.FindResponse.IFound, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Found message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Found
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FindResponse.Found;
            }
        }

        /** Properties of a ReadProjectionRequest. */
        interface IReadProjectionRequest {

            /** ReadProjectionRequest projection */
            projection?: (string|undefined);

            /** ReadProjectionRequest keys */
            keys?: (ringfold.v1.IKeySelection|undefined);

            /** ReadProjectionRequest limit */
            limit?: (number|undefined);

            /** ReadProjectionRequest pageToken */
            pageToken?: (string|undefined);

            /** ReadProjectionRequest descending */
            descending?: (boolean|undefined);

            /** ReadProjectionRequest space */
            space?: (string|undefined);
        }

        /** Represents a ReadProjectionRequest. */
        class ReadProjectionRequest implements IReadProjectionRequest {

            /**
             * Constructs a new ReadProjectionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadProjectionRequest);

            /** ReadProjectionRequest projection. */
            public projection: string;

            /** ReadProjectionRequest keys. */
            public keys: ringfold.v1.KeySelection;

            /** ReadProjectionRequest limit. */
            public limit: number;

            /** ReadProjectionRequest pageToken. */
            public pageToken: string;

            /** ReadProjectionRequest descending. */
            public descending: boolean;

            /** ReadProjectionRequest space. */
            public space: string;

            /**
             * Encodes the specified ReadProjectionRequest message. Does not implicitly {@link ringfold.v1.ReadProjectionRequest.verify|verify} messages.
             * @param message ReadProjectionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadProjectionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadProjectionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadProjectionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadProjectionRequest;
        }

        /** Properties of a ReadProjectionResponse. */
        interface IReadProjectionResponse {

            /** ReadProjectionResponse entries */
            entries?: (ringfold.v1.ReadProjectionResponse.IEntry[]|undefined);

            /** ReadProjectionResponse nextPageToken */
            nextPageToken?: (string|undefined);
        }

        /** Represents a ReadProjectionResponse. */
        class ReadProjectionResponse implements IReadProjectionResponse {

            /**
             * Constructs a new ReadProjectionResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IReadProjectionResponse);

            /** ReadProjectionResponse entries. */
            public entries: ringfold.v1.ReadProjectionResponse.Entry[];

            /** ReadProjectionResponse nextPageToken. */
            public nextPageToken: string;

            /**
             * Encodes the specified ReadProjectionResponse message. Does not implicitly {@link ringfold.v1.ReadProjectionResponse.verify|verify} messages.
             * @param message ReadProjectionResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IReadProjectionResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadProjectionResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReadProjectionResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadProjectionResponse;
        }

        namespace ReadProjectionResponse {

            /** Properties of an Entry. */
            interface IEntry {

                /** Entry key */
                key?: (Uint8Array|undefined);

                /** Entry value */
                value?: (Uint8Array|undefined);
            }

            /** Represents an Entry. */
            class Entry implements IEntry {

                /**
                 * Constructs a new Entry.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ReadProjectionResponse.IEntry);

                /** Entry key. */
                public key: Uint8Array;

                /** Entry value. */
                public value: Uint8Array;

                /**
                 * Encodes the specified Entry message. Does not implicitly {@link ringfold.v1.ReadProjectionResponse.Entry.verify|verify} messages.
                 * @param message Entry message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ReadProjectionResponse.IEntry, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Entry message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Entry
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ReadProjectionResponse.Entry;
            }
        }

        /** Properties of a Consumer. */
        interface IConsumer {

            /** Consumer name */
            name?: (string|undefined);

            /** Consumer aggregateTypes */
            aggregateTypes?: (string[]|undefined);

            /** Consumer eventTypes */
            eventTypes?: (string[]|undefined);

            /** Consumer beginning */
            beginning?: (ringfold.v1.IEmpty|null|undefined);

            /** Consumer recordedFromMs */
            recordedFromMs?: (number|null|undefined);

            /** Consumer beganAgoMs */
            beganAgoMs?: (number|undefined);

            /** Consumer beganAtMs */
            beganAtMs?: (number|undefined);

            /** Consumer skipsImported */
            skipsImported?: (boolean|undefined);
        }

        /** Represents a Consumer. */
        class Consumer implements IConsumer {

            /**
             * Constructs a new Consumer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IConsumer);

            /** Consumer name. */
            public name: string;

            /** Consumer aggregateTypes. */
            public aggregateTypes: string[];

            /** Consumer eventTypes. */
            public eventTypes: string[];

            /** Consumer beginning. */
            public beginning: (ringfold.v1.Empty|null);

            /** Consumer recordedFromMs. */
            public recordedFromMs: (number|null);

            /** Consumer beganAgoMs. */
            public beganAgoMs: number;

            /** Consumer beganAtMs. */
            public beganAtMs: number;

            /** Consumer skipsImported. */
            public skipsImported: boolean;

            /** Consumer start. */
            public start?: ("beginning"|"recordedFromMs");

            /**
             * Encodes the specified Consumer message. Does not implicitly {@link ringfold.v1.Consumer.verify|verify} messages.
             * @param message Consumer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IConsumer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Consumer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Consumer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Consumer;
        }

        /** Properties of a TakeEventsRequest. */
        interface ITakeEventsRequest {

            /** TakeEventsRequest nodeId */
            nodeId?: (string|undefined);

            /** TakeEventsRequest consumer */
            consumer?: (ringfold.v1.IConsumer|undefined);

            /** TakeEventsRequest sessionId */
            sessionId?: (string|undefined);

            /** TakeEventsRequest capacity */
            capacity?: (number|undefined);

            /** TakeEventsRequest waitMs */
            waitMs?: (number|undefined);

            /** TakeEventsRequest receivedId */
            receivedId?: (number|undefined);

            /** TakeEventsRequest isLeaving */
            isLeaving?: (boolean|undefined);

            /** TakeEventsRequest doneIds */
            doneIds?: (number[]|undefined);
        }

        /** Represents a TakeEventsRequest. */
        class TakeEventsRequest implements ITakeEventsRequest {

            /**
             * Constructs a new TakeEventsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITakeEventsRequest);

            /** TakeEventsRequest nodeId. */
            public nodeId: string;

            /** TakeEventsRequest consumer. */
            public consumer: ringfold.v1.Consumer;

            /** TakeEventsRequest sessionId. */
            public sessionId: string;

            /** TakeEventsRequest capacity. */
            public capacity: number;

            /** TakeEventsRequest waitMs. */
            public waitMs: number;

            /** TakeEventsRequest receivedId. */
            public receivedId: number;

            /** TakeEventsRequest isLeaving. */
            public isLeaving: boolean;

            /** TakeEventsRequest doneIds. */
            public doneIds: number[];

            /**
             * Encodes the specified TakeEventsRequest message. Does not implicitly {@link ringfold.v1.TakeEventsRequest.verify|verify} messages.
             * @param message TakeEventsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITakeEventsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TakeEventsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TakeEventsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.TakeEventsRequest;
        }

        /** Properties of a TakeEventsResponse. */
        interface ITakeEventsResponse {

            /** TakeEventsResponse deliveries */
            deliveries?: (ringfold.v1.IDelivery[]|undefined);
        }

        /** Represents a TakeEventsResponse. */
        class TakeEventsResponse implements ITakeEventsResponse {

            /**
             * Constructs a new TakeEventsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITakeEventsResponse);

            /** TakeEventsResponse deliveries. */
            public deliveries: ringfold.v1.Delivery[];

            /**
             * Encodes the specified TakeEventsResponse message. Does not implicitly {@link ringfold.v1.TakeEventsResponse.verify|verify} messages.
             * @param message TakeEventsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITakeEventsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TakeEventsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TakeEventsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.TakeEventsResponse;
        }

        /** Properties of a Delivery. */
        interface IDelivery {

            /** Delivery id */
            id?: (number|undefined);

            /** Delivery key */
            key?: (string|undefined);

            /** Delivery attempt */
            attempt?: (number|undefined);

            /** Delivery state */
            state?: (Uint8Array|undefined);

            /** Delivery event */
            event?: (ringfold.v1.IRecordedEvent|null|undefined);

            /** Delivery timer */
            timer?: (ringfold.v1.ITimer|null|undefined);

            /** Delivery losses */
            losses?: (number|undefined);
        }

        /** Represents a Delivery. */
        class Delivery implements IDelivery {

            /**
             * Constructs a new Delivery.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IDelivery);

            /** Delivery id. */
            public id: number;

            /** Delivery key. */
            public key: string;

            /** Delivery attempt. */
            public attempt: number;

            /** Delivery state. */
            public state: Uint8Array;

            /** Delivery event. */
            public event: (ringfold.v1.RecordedEvent|null);

            /** Delivery timer. */
            public timer: (ringfold.v1.Timer|null);

            /** Delivery losses. */
            public losses: number;

            /** Delivery kind. */
            public kind?: ("event"|"timer");

            /**
             * Encodes the specified Delivery message. Does not implicitly {@link ringfold.v1.Delivery.verify|verify} messages.
             * @param message Delivery message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IDelivery, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Delivery message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Delivery
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Delivery;
        }

        /** Properties of a Timer. */
        interface ITimer {

            /** Timer customerId */
            customerId?: (string|undefined);

            /** Timer aggregateType */
            aggregateType?: (string|undefined);

            /** Timer name */
            name?: (string|undefined);

            /** Timer data */
            data?: (Uint8Array|undefined);

            /** Timer dueAtMs */
            dueAtMs?: (number|undefined);
        }

        /** Represents a Timer. */
        class Timer implements ITimer {

            /**
             * Constructs a new Timer.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITimer);

            /** Timer customerId. */
            public customerId: string;

            /** Timer aggregateType. */
            public aggregateType: string;

            /** Timer name. */
            public name: string;

            /** Timer data. */
            public data: Uint8Array;

            /** Timer dueAtMs. */
            public dueAtMs: number;

            /**
             * Encodes the specified Timer message. Does not implicitly {@link ringfold.v1.Timer.verify|verify} messages.
             * @param message Timer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITimer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Timer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Timer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.Timer;
        }

        /** Properties of a FinishEventsRequest. */
        interface IFinishEventsRequest {

            /** FinishEventsRequest nodeId */
            nodeId?: (string|undefined);

            /** FinishEventsRequest consumer */
            consumer?: (string|undefined);

            /** FinishEventsRequest sessionId */
            sessionId?: (string|undefined);

            /** FinishEventsRequest deliveries */
            deliveries?: (ringfold.v1.IFinishedDelivery[]|undefined);
        }

        /** Represents a FinishEventsRequest. */
        class FinishEventsRequest implements IFinishEventsRequest {

            /**
             * Constructs a new FinishEventsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IFinishEventsRequest);

            /** FinishEventsRequest nodeId. */
            public nodeId: string;

            /** FinishEventsRequest consumer. */
            public consumer: string;

            /** FinishEventsRequest sessionId. */
            public sessionId: string;

            /** FinishEventsRequest deliveries. */
            public deliveries: ringfold.v1.FinishedDelivery[];

            /**
             * Encodes the specified FinishEventsRequest message. Does not implicitly {@link ringfold.v1.FinishEventsRequest.verify|verify} messages.
             * @param message FinishEventsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IFinishEventsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FinishEventsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FinishEventsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishEventsRequest;
        }

        /** Properties of a FinishedDelivery. */
        interface IFinishedDelivery {

            /** FinishedDelivery id */
            id?: (number|undefined);

            /** FinishedDelivery done */
            done?: (ringfold.v1.FinishedDelivery.IDone|null|undefined);

            /** FinishedDelivery failed */
            failed?: (ringfold.v1.FinishedDelivery.IFailed|null|undefined);
        }

        /** Represents a FinishedDelivery. */
        class FinishedDelivery implements IFinishedDelivery {

            /**
             * Constructs a new FinishedDelivery.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IFinishedDelivery);

            /** FinishedDelivery id. */
            public id: number;

            /** FinishedDelivery done. */
            public done: (ringfold.v1.FinishedDelivery.Done|null);

            /** FinishedDelivery failed. */
            public failed: (ringfold.v1.FinishedDelivery.Failed|null);

            /** FinishedDelivery outcome. */
            public outcome?: ("done"|"failed");

            /**
             * Encodes the specified FinishedDelivery message. Does not implicitly {@link ringfold.v1.FinishedDelivery.verify|verify} messages.
             * @param message FinishedDelivery message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IFinishedDelivery, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FinishedDelivery message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FinishedDelivery
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishedDelivery;
        }

        namespace FinishedDelivery {

            /** Properties of a Later. */
            interface ILater {

                /** Later name */
                name?: (string|undefined);

                /** Later afterMs */
                afterMs?: (number|undefined);

                /** Later data */
                data?: (Uint8Array|undefined);
            }

            /** Represents a Later. */
            class Later implements ILater {

                /**
                 * Constructs a new Later.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.FinishedDelivery.ILater);

                /** Later name. */
                public name: string;

                /** Later afterMs. */
                public afterMs: number;

                /** Later data. */
                public data: Uint8Array;

                /**
                 * Encodes the specified Later message. Does not implicitly {@link ringfold.v1.FinishedDelivery.Later.verify|verify} messages.
                 * @param message Later message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.FinishedDelivery.ILater, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Later message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Later
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishedDelivery.Later;
            }

            /** Properties of a Done. */
            interface IDone {

                /** Done state */
                state?: (Uint8Array|null|undefined);

                /** Done writes */
                writes?: (ringfold.v1.IWriteRequest[]|undefined);

                /** Done later */
                later?: (ringfold.v1.FinishedDelivery.ILater[]|undefined);

                /** Done cancelled */
                cancelled?: (string[]|undefined);
            }

            /** Represents a Done. */
            class Done implements IDone {

                /**
                 * Constructs a new Done.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.FinishedDelivery.IDone);

                /** Done state. */
                public state: (Uint8Array|null);

                /** Done writes. */
                public writes: ringfold.v1.WriteRequest[];

                /** Done later. */
                public later: ringfold.v1.FinishedDelivery.Later[];

                /** Done cancelled. */
                public cancelled: string[];

                /**
                 * Encodes the specified Done message. Does not implicitly {@link ringfold.v1.FinishedDelivery.Done.verify|verify} messages.
                 * @param message Done message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.FinishedDelivery.IDone, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Done message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Done
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishedDelivery.Done;
            }

            /** Properties of a Failed. */
            interface IFailed {

                /** Failed message */
                message?: (string|undefined);

                /** Failed retryAfterMs */
                retryAfterMs?: (number|undefined);

                /** Failed isParked */
                isParked?: (boolean|undefined);
            }

            /** Represents a Failed. */
            class Failed implements IFailed {

                /**
                 * Constructs a new Failed.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.FinishedDelivery.IFailed);

                /** Failed message. */
                public message: string;

                /** Failed retryAfterMs. */
                public retryAfterMs: number;

                /** Failed isParked. */
                public isParked: boolean;

                /**
                 * Encodes the specified Failed message. Does not implicitly {@link ringfold.v1.FinishedDelivery.Failed.verify|verify} messages.
                 * @param message Failed message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.FinishedDelivery.IFailed, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Failed message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Failed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishedDelivery.Failed;
            }
        }

        /** Properties of a FinishEventsResponse. */
        interface IFinishEventsResponse {

            /** FinishEventsResponse results */
            results?: (ringfold.v1.FinishEventsResponse.IResult[]|undefined);
        }

        /** Represents a FinishEventsResponse. */
        class FinishEventsResponse implements IFinishEventsResponse {

            /**
             * Constructs a new FinishEventsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IFinishEventsResponse);

            /** FinishEventsResponse results. */
            public results: ringfold.v1.FinishEventsResponse.Result[];

            /**
             * Encodes the specified FinishEventsResponse message. Does not implicitly {@link ringfold.v1.FinishEventsResponse.verify|verify} messages.
             * @param message FinishEventsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IFinishEventsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FinishEventsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FinishEventsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishEventsResponse;
        }

        namespace FinishEventsResponse {

            /** Properties of a Result. */
            interface IResult {

                /** Result ok */
                ok?: (ringfold.v1.IEmpty|null|undefined);

                /** Result error */
                error?: (ringfold.v1.IErrorDetail|null|undefined);
            }

            /** Represents a Result. */
            class Result implements IResult {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.FinishEventsResponse.IResult);

                /** Result ok. */
                public ok: (ringfold.v1.Empty|null);

                /** Result error. */
                public error: (ringfold.v1.ErrorDetail|null);

                /** Result outcome. */
                public outcome?: ("ok"|"error");

                /**
                 * Encodes the specified Result message. Does not implicitly {@link ringfold.v1.FinishEventsResponse.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.FinishEventsResponse.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.FinishEventsResponse.Result;
            }
        }

        /** Properties of a ListConsumersRequest. */
        interface IListConsumersRequest {

            /** ListConsumersRequest nodeId */
            nodeId?: (string|undefined);

            /** ListConsumersRequest consumer */
            consumer?: (string|undefined);

            /** ListConsumersRequest limit */
            limit?: (number|undefined);

            /** ListConsumersRequest withInventory */
            withInventory?: (boolean|undefined);
        }

        /** Represents a ListConsumersRequest. */
        class ListConsumersRequest implements IListConsumersRequest {

            /**
             * Constructs a new ListConsumersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListConsumersRequest);

            /** ListConsumersRequest nodeId. */
            public nodeId: string;

            /** ListConsumersRequest consumer. */
            public consumer: string;

            /** ListConsumersRequest limit. */
            public limit: number;

            /** ListConsumersRequest withInventory. */
            public withInventory: boolean;

            /**
             * Encodes the specified ListConsumersRequest message. Does not implicitly {@link ringfold.v1.ListConsumersRequest.verify|verify} messages.
             * @param message ListConsumersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListConsumersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListConsumersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListConsumersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListConsumersRequest;
        }

        /** Properties of a ListConsumersResponse. */
        interface IListConsumersResponse {

            /** ListConsumersResponse consumers */
            consumers?: (ringfold.v1.IConsumerView[]|undefined);
        }

        /** Represents a ListConsumersResponse. */
        class ListConsumersResponse implements IListConsumersResponse {

            /**
             * Constructs a new ListConsumersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IListConsumersResponse);

            /** ListConsumersResponse consumers. */
            public consumers: ringfold.v1.ConsumerView[];

            /**
             * Encodes the specified ListConsumersResponse message. Does not implicitly {@link ringfold.v1.ListConsumersResponse.verify|verify} messages.
             * @param message ListConsumersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IListConsumersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListConsumersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListConsumersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ListConsumersResponse;
        }

        /** Properties of a ConsumerView. */
        interface IConsumerView {

            /** ConsumerView name */
            name?: (string|undefined);

            /** ConsumerView aggregateTypes */
            aggregateTypes?: (string[]|undefined);

            /** ConsumerView eventTypes */
            eventTypes?: (string[]|undefined);

            /** ConsumerView sessions */
            sessions?: (number|undefined);

            /** ConsumerView appendsBehind */
            appendsBehind?: (number|undefined);

            /** ConsumerView behindMs */
            behindMs?: (number|undefined);

            /** ConsumerView waitingCount */
            waitingCount?: (number|undefined);

            /** ConsumerView parkedCount */
            parkedCount?: (number|undefined);

            /** ConsumerView events */
            events?: (ringfold.v1.ITroubledEvent[]|undefined);

            /** ConsumerView skipsImported */
            skipsImported?: (boolean|undefined);

            /** ConsumerView inventory */
            inventory?: (ringfold.v1.ConsumerView.IInventory|undefined);
        }

        /** Represents a ConsumerView. */
        class ConsumerView implements IConsumerView {

            /**
             * Constructs a new ConsumerView.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IConsumerView);

            /** ConsumerView name. */
            public name: string;

            /** ConsumerView aggregateTypes. */
            public aggregateTypes: string[];

            /** ConsumerView eventTypes. */
            public eventTypes: string[];

            /** ConsumerView sessions. */
            public sessions: number;

            /** ConsumerView appendsBehind. */
            public appendsBehind: number;

            /** ConsumerView behindMs. */
            public behindMs: number;

            /** ConsumerView waitingCount. */
            public waitingCount: number;

            /** ConsumerView parkedCount. */
            public parkedCount: number;

            /** ConsumerView events. */
            public events: ringfold.v1.TroubledEvent[];

            /** ConsumerView skipsImported. */
            public skipsImported: boolean;

            /** ConsumerView inventory. */
            public inventory: ringfold.v1.ConsumerView.Inventory;

            /**
             * Encodes the specified ConsumerView message. Does not implicitly {@link ringfold.v1.ConsumerView.verify|verify} messages.
             * @param message ConsumerView message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IConsumerView, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConsumerView message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConsumerView
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ConsumerView;
        }

        namespace ConsumerView {

            /** Properties of an Inventory. */
            interface IInventory {

                /** Inventory states */
                states?: (number|undefined);

                /** Inventory timers */
                timers?: (number|undefined);

                /** Inventory writes */
                writes?: (number|undefined);

                /** Inventory failures */
                failures?: (number|undefined);
            }

            /** Represents an Inventory. */
            class Inventory implements IInventory {

                /**
                 * Constructs a new Inventory.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ringfold.v1.ConsumerView.IInventory);

                /** Inventory states. */
                public states: number;

                /** Inventory timers. */
                public timers: number;

                /** Inventory writes. */
                public writes: number;

                /** Inventory failures. */
                public failures: number;

                /**
                 * Encodes the specified Inventory message. Does not implicitly {@link ringfold.v1.ConsumerView.Inventory.verify|verify} messages.
                 * @param message Inventory message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: ringfold.v1.ConsumerView.IInventory, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Inventory message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Inventory
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ConsumerView.Inventory;
            }
        }

        /** Properties of a TroubledEvent. */
        interface ITroubledEvent {

            /** TroubledEvent customerId */
            customerId?: (string|undefined);

            /** TroubledEvent aggregateType */
            aggregateType?: (string|undefined);

            /** TroubledEvent revision */
            revision?: (number|undefined);

            /** TroubledEvent timer */
            timer?: (string|undefined);

            /** TroubledEvent isParked */
            isParked?: (boolean|undefined);

            /** TroubledEvent attempts */
            attempts?: (number|undefined);

            /** TroubledEvent message */
            message?: (string|undefined);

            /** TroubledEvent retryAtMs */
            retryAtMs?: (number|undefined);
        }

        /** Represents a TroubledEvent. */
        class TroubledEvent implements ITroubledEvent {

            /**
             * Constructs a new TroubledEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.ITroubledEvent);

            /** TroubledEvent customerId. */
            public customerId: string;

            /** TroubledEvent aggregateType. */
            public aggregateType: string;

            /** TroubledEvent revision. */
            public revision: number;

            /** TroubledEvent timer. */
            public timer: string;

            /** TroubledEvent isParked. */
            public isParked: boolean;

            /** TroubledEvent attempts. */
            public attempts: number;

            /** TroubledEvent message. */
            public message: string;

            /** TroubledEvent retryAtMs. */
            public retryAtMs: number;

            /**
             * Encodes the specified TroubledEvent message. Does not implicitly {@link ringfold.v1.TroubledEvent.verify|verify} messages.
             * @param message TroubledEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.ITroubledEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TroubledEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TroubledEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.TroubledEvent;
        }

        /** Properties of a ChangeConsumerRequest. */
        interface IChangeConsumerRequest {

            /** ChangeConsumerRequest nodeId */
            nodeId?: (string|undefined);

            /** ChangeConsumerRequest consumer */
            consumer?: (string|undefined);

            /** ChangeConsumerRequest action */
            action?: (ringfold.v1.ChangeConsumerRequest.Action|undefined);

            /** ChangeConsumerRequest customerId */
            customerId?: (string|undefined);
        }

        /** Represents a ChangeConsumerRequest. */
        class ChangeConsumerRequest implements IChangeConsumerRequest {

            /**
             * Constructs a new ChangeConsumerRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IChangeConsumerRequest);

            /** ChangeConsumerRequest nodeId. */
            public nodeId: string;

            /** ChangeConsumerRequest consumer. */
            public consumer: string;

            /** ChangeConsumerRequest action. */
            public action: ringfold.v1.ChangeConsumerRequest.Action;

            /** ChangeConsumerRequest customerId. */
            public customerId: string;

            /**
             * Encodes the specified ChangeConsumerRequest message. Does not implicitly {@link ringfold.v1.ChangeConsumerRequest.verify|verify} messages.
             * @param message ChangeConsumerRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IChangeConsumerRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeConsumerRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ChangeConsumerRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeConsumerRequest;
        }

        namespace ChangeConsumerRequest {

            /** Action enum. */
            enum Action {
                ACTION_UNSPECIFIED = 0,
                ACTION_RETRY = 1,
                ACTION_SKIP = 2,
                ACTION_FORGET = 3
            }
        }

        /** Properties of a ChangeConsumerResponse. */
        interface IChangeConsumerResponse {

            /** ChangeConsumerResponse changed */
            changed?: (number|undefined);
        }

        /** Represents a ChangeConsumerResponse. */
        class ChangeConsumerResponse implements IChangeConsumerResponse {

            /**
             * Constructs a new ChangeConsumerResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IChangeConsumerResponse);

            /** ChangeConsumerResponse changed. */
            public changed: number;

            /**
             * Encodes the specified ChangeConsumerResponse message. Does not implicitly {@link ringfold.v1.ChangeConsumerResponse.verify|verify} messages.
             * @param message ChangeConsumerResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IChangeConsumerResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeConsumerResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ChangeConsumerResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ChangeConsumerResponse;
        }

        /** Properties of an ErrorDetail. */
        interface IErrorDetail {

            /** ErrorDetail code */
            code?: (string|undefined);

            /** ErrorDetail message */
            message?: (string|undefined);

            /** ErrorDetail retryable */
            retryable?: (boolean|undefined);

            /** ErrorDetail retryAfterMs */
            retryAfterMs?: (number|undefined);

            /** ErrorDetail details */
            details?: ({ [k: string]: string }|undefined);
        }

        /** Represents an ErrorDetail. */
        class ErrorDetail implements IErrorDetail {

            /**
             * Constructs a new ErrorDetail.
             * @param [properties] Properties to set
             */
            constructor(properties?: ringfold.v1.IErrorDetail);

            /** ErrorDetail code. */
            public code: string;

            /** ErrorDetail message. */
            public message: string;

            /** ErrorDetail retryable. */
            public retryable: boolean;

            /** ErrorDetail retryAfterMs. */
            public retryAfterMs: number;

            /** ErrorDetail details. */
            public details: { [k: string]: string };

            /**
             * Encodes the specified ErrorDetail message. Does not implicitly {@link ringfold.v1.ErrorDetail.verify|verify} messages.
             * @param message ErrorDetail message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            public static encode(message: ringfold.v1.IErrorDetail, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ErrorDetail message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ErrorDetail
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ringfold.v1.ErrorDetail;
        }
    }
}
