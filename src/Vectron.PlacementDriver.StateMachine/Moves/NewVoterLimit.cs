using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Limits the new voters in one answer to a leader. A promoted learner is one too.</summary>
/// <remarks>
/// If a new voter and a member have both just failed, the change stops its shard, and blocks the leader for 5 s. No
/// other change does harm, so removals and learners have no such limit.
/// </remarks>
internal static class NewVoterLimit
{
    /// <summary>The name of the setting.</summary>
    public const string SettingName = "max_moves_per_leader";

    /// <summary>The setting's default. The leader is then blocked for less than <c>unhealthy_after_ms</c>.</summary>
    public const int Default = 4;

    /// <summary>Replaces the default of lower levels, which the caller knows that nobody has chosen.</summary>
    public static ClusterSettings WithDefault(IPlacementState state, ClusterSettings settings) =>
        state.FeatureLevel >= Level13.CopyLimits
        && settings.MaxMovesPerLeader == ClusterSettings.Default.MaxMovesPerLeader
            ? settings with { MaxMovesPerLeader = Default }
            : settings;

    /// <summary>Explains why a leader's next answer cannot bring another voter; null if it can.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Worker leader) => CountRoom(state, leader) > 0
        ? null
        : MessageCode.TooManyNewVoters.With(leader.Id, state.Settings.MaxMovesPerLeader);

    /// <summary>How many more voters a leader's next answer may bring.</summary>
    /// <remarks>A voter counts until the leader reports its epoch, because a lost answer is repeated.</remarks>
    public static int CountRoom(IPlacementState state, Worker leader) =>
        state.Settings.MaxMovesPerLeader - leader.MovingShards.Select(state.FindShard).Count(shard =>
            shard is { Move: { } move }
            && shard.LeaderId == leader.Id
            && move.GetEvidence(leader.Id).ShownEpoch < shard.Epoch
            && HasSentNewVoter(shard, move));

    /// <summary>Explains why a group of one must not get its second voter now; null if it may.</summary>
    /// <remarks>
    /// A group of two needs both, so a target with a closed Raft port stops it, and nothing can undo that. An addition
    /// therefore keeps its slot here until a majority of the larger group names a leader.
    /// </remarks>
    public static CodedMessage? FindStoppedGroups(IPlacementState state, Shard shard, ShardMove move)
    {
        if (shard.VoterCount > 1 || state.FeatureLevel < Level14.HeldSlots)
        {
            return null;
        }

        var limit = state.Settings.MaxMovesPerLeader;
        return CopyLoad.FindWorkers(state, shard.LeaderId, sourceId: 0, state.FindWorker(move.TargetId))
            .Where(worker => worker.MovingShards.Count(id => LacksLeaderAfterAddition(state.FindShard(id))) >= limit)
            .Select(worker => MessageCode.TooManyStoppedGroups.With(worker.Id, limit))
            .FirstOrDefault();

        bool LacksLeaderAfterAddition(Shard? other) =>
            other?.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp } or { IsRollBack: true }
            && !state.IsMajority(other, static replica => replica.LeaderView != 0);
    }

    private static bool HasSentNewVoter(Shard shard, ShardMove move) => move.Phase switch
    {
        MovePhase.Adding => shard.LearnerId != move.TargetId,
        MovePhase.Removing => shard.BeganAsLearner(move.TargetId),
        _ => false,
    };
}
