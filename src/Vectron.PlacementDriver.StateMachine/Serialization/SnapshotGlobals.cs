using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>The snapshot line with the cluster-wide values, such as counters, identity and settings.</summary>
internal sealed record SnapshotGlobals
{
    public required long AppliedIndex { get; init; }

    /// <summary>The cluster's feature level; null means level 1.</summary>
    [SinceLevel(Level2.CodedMessages)]
    public int? FeatureLevel { get; init; }

    public required long Revision { get; init; }

    public required long ClockUnixMs { get; init; }

    public required ulong NextWorkerId { get; init; }

    public required ulong NextShardId { get; init; }

    public required ulong NextRerankerId { get; init; }

    public required ulong AssignmentsEpoch { get; init; }

    public ClusterIdentity? Identity { get; init; }

    public required ClusterSettings Settings { get; init; }

    public required ImmutableArray<SchedulingPause> Pauses { get; init; }

    public ClusterFreeze? Freeze { get; init; }

    public required ImmutableArray<IdRange> SkippedShardIds { get; init; }

    /// <summary>The ids in use by unregistered workers; null for none. These ids must not be assigned.</summary>
    [SinceLevel(Level2.ConfirmedFreezes)]
    public ImmutableArray<ulong>? StrangerIds { get; init; }

    [SinceLevel(Level9.LostStates)]
    public LostStateSigns? LostStateSigns { get; init; }

    [SinceLevel(Level10.RefinedLostStates)]
    public FirstDay? FirstDay { get; init; }

    [SinceLevel(Level12.DistinctShardIds)]
    public ulong? FirstShardId { get; init; }

    [SinceLevel(Level12.DistinctShardIds)]
    public NewerBackupIds? NewerBackupIds { get; init; }

    [SinceLevel(Level12.Revocations)]
    public ImmutableArray<Revocation>? Revocations { get; init; }

    /// <summary>The backup that is being uploaded for a restore; null for none.</summary>
    public IncomingBackup? Incoming { get; init; }
}
