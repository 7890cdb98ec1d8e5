using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Contract.Checks;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>The checks for each kind of run.</summary>
internal static class ContractChecks
{
    /// <summary>
    /// The checks of <see cref="ForConcurrentCalls"/>, plus the checks that depend on which collections had been
    /// deleted before a call was sent. The caller must set <see cref="Exchange.DeletionCountAtSend"/>.
    /// </summary>
    public static ImmutableArray<IContractCheck> ForConcurrentCallsWithDeletions() =>
        [new DeletedShardCheck(), .. ForConcurrentCalls()];

    /// <summary>The checks that hold regardless of the order in which responses arrive.</summary>
    public static ImmutableArray<IContractCheck> ForConcurrentCalls() =>
    [
        new HeartbeatAcceptedCheck(),
        new AssignmentsEpochCheck(),
        new AssignmentFormatCheck(),
        new AssignmentOrderCheck(),
        new AssignmentReplicasCheck(),
        new NodeIdCheck(),
        new InitialMembersCheck(),
        new StableInitialMembershipCheck(),
        new ShardDefinitionCheck(),
        new AssignmentRetentionCheck(),
        new KeyRangesCheck(),
    ];
}
