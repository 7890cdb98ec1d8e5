using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Source-generated JSON serialization of everything that is persisted or sent between nodes. Reading is strict: an
/// unknown, duplicate, missing or null property is treated as corruption, because adding a property requires a new
/// format version.
/// </summary>
/// <remarks>
/// The default encoder escapes everything except plain ASCII. That keeps the bytes canonical: the relaxed encoders
/// depend on Unicode tables that change between runtimes.
/// </remarks>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [
        typeof(KeyRangeConverter),
        typeof(LeaderReportConverter),
        typeof(ProgressReportConverter),
        typeof(ReplicaIndexConverter),
        typeof(PersistedEnumConverter<Distance>),
        typeof(PersistedEnumConverter<WorkerState>),
        typeof(PersistedEnumConverter<WorkerProtocol>),
        typeof(PersistedEnumConverter<RejectionReason>),
        typeof(PersistedEnumConverter<SchedulingKind>),
        typeof(PersistedEnumConverter<HistorySubject>),
        typeof(PersistedEnumConverter<MemberChange>),
        typeof(PersistedEnumConverter<OutageChange>),
        typeof(PersistedEnumConverter<Copies.CopyVerdict>),
        typeof(PersistedEnumConverter<Copies.CopyReason>),
        typeof(PersistedEnumConverter<MoveKind>),
        typeof(PersistedEnumConverter<MoveCause>),
        typeof(PersistedEnumConverter<MovePhase>),
        typeof(PersistedEnumConverter<ReshapeKind>),
        typeof(PersistedEnumConverter<ReshapePhase>)])]
[JsonSerializable(typeof(BatchDocument))]
[JsonSerializable(typeof(ProposalsDocument))]
[JsonSerializable(typeof(OutcomesDocument))]
[JsonSerializable(typeof(SnapshotHeader))]
[JsonSerializable(typeof(SnapshotLine))]
internal sealed partial class DomainJson : JsonSerializerContext;
