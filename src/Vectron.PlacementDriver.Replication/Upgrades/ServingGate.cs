using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Upgrades;

/// <summary>
/// Holds back reads and writes until the cluster is founded and has reached <see cref="FeatureLevels.OldestServed"/>.
/// Neither is ever undone, so the gate never closes again.
/// </summary>
internal sealed class ServingGate(ReadBarrier barrier, LeaderMonitor leaderMonitor, TimeProvider time)
{
    private const string NotFounded = "the cluster is not initialized yet";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether a node with this state serves.</summary>
    public static bool IsOpen(PlacementSnapshot state) =>
        state is { Identity: not null, FeatureLevel: >= FeatureLevels.OldestServed };

    /// <summary>Explains that an older cluster's level is too low; null for any other state.</summary>
    public static string? FindLevelProblem(PlacementSnapshot state)
    {
        if (state.Identity is null || IsOpen(state))
        {
            return null;
        }

        return $"the cluster is at feature level {state.FeatureLevel}, and this node serves only from level "
            + $"{FeatureLevels.OldestServed} on: stop all nodes, and then start all with this version. "
            + "A majority of them raises the level";
    }

    /// <summary>Makes a linearizable read, and waits for a new cluster's founding as long as for a leader.</summary>
    /// <exception cref="ReplicationException">The read has failed, or the gate is closed.</exception>
    public async ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        while (true)
        {
            var state = await barrier.ReadAsync(deadline, cancellationToken);
            if (IsOpen(state))
            {
                return state;
            }

            // This fails at once, so that the caller has time to try the older nodes, which may still serve.
            if (FindLevelProblem(state) is { } problem)
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, problem);
            }

            if (LeaderWait.HasExpired(startTimestamp, deadline, time))
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, NotFounded);
            }

            await leaderMonitor.WaitForChangeAsync(RetryDelay, time, cancellationToken);
        }
    }
}
