using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// The leader's loop for one term: it flushes the log, sends entries to every peer that has no request in flight, and
/// commits the entries that a majority has stored. The leader steps down if a majority does not respond in time.
/// </summary>
internal sealed class SimulatedLeader(EventLoop loop, SimulatedProcess process, SimulatedRaft raft, SimulatedPeers peers)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StepDownTimeout = TimeSpan.FromMilliseconds(1_000);

    private readonly long term = raft.Term;
    private readonly int firstIndex = raft.Disk.Log.Count + 1;
    private readonly Dictionary<ulong, Follower> followers = peers.Senders.Keys.ToDictionary(
        nodeId => nodeId, _ => new Follower { NextIndex = raft.Disk.Log.Count + 1, LastResponseTicks = loop.NowTicks });

    private TaskCompletionSource wakeSignal = NewWakeSignal();
    private bool isStopped;

    /// <summary>Whether an entry of this leader's term is committed.</summary>
    public bool HasCommittedInTerm => raft.CommitIndex >= firstIndex && raft.LeadershipTerm == term;

    public void Start() => loop.RunInBackground(RunAsync());

    /// <summary>Signals that there is something to send.</summary>
    public void Wake() => wakeSignal.TrySetResult();

    /// <summary>Stops the loop. Returns false if it was already stopped.</summary>
    public bool TryStop() => !Interlocked.Exchange(ref isStopped, true);

    private bool IsActive => !isStopped && raft.Term == term && process.IsAlive;

    private static TaskCompletionSource NewWakeSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync()
    {
        while (IsActive)
        {
            // As in DotNext, a stalled disk on the leader also delays its heartbeats.
            await raft.Disk.FlushAsync(process, (int)raft.CommitIndex);
            if (!IsActive)
            {
                return;
            }

            AdvanceCommitIndex();
            foreach (var (nodeId, follower) in followers)
            {
                if (!follower.HasRequestInFlight)
                {
                    loop.RunInBackground(SendAsync(nodeId, follower));
                }
            }

            if (followers.Values.Count(follower => loop.NowTicks - follower.LastResponseTicks > StepDownTimeout.Ticks) * 2 > followers.Count)
            {
                raft.StepDown(raft.Term);
                return;
            }

            var currentSignal = wakeSignal;
            var heartbeatTimer = loop.Schedule(HeartbeatInterval, process, "heartbeat", term, () => currentSignal.TrySetResult());
            await currentSignal.Task;
            heartbeatTimer.Cancel();
            wakeSignal = NewWakeSignal();
        }
    }

    private async Task SendAsync(ulong nodeId, Follower follower)
    {
        follower.HasRequestInFlight = true;
        try
        {
            var prevIndex = follower.NextIndex - 1;
            BinaryLogEntry[] entries = [.. raft.Disk.Log.Skip(prevIndex).Select(entry => new BinaryLogEntry { Content = entry.Data.Memory, Term = entry.Term })];
            var result = await peers.Senders[nodeId].SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
                term, entries, prevIndex, raft.GetTermAt(prevIndex), raft.CommitIndex, CancellationToken.None);
            follower.LastResponseTicks = loop.NowTicks;
            if (IsActive)
            {
                HandleResult(follower, prevIndex + entries.Length, result);
            }
        }
        catch (RpcException)
        {
            // The next heartbeat retries.
        }
        finally
        {
            follower.HasRequestInFlight = false;
        }
    }

    private void HandleResult(Follower follower, int lastSentIndex, Result<ReplicationStatus> result)
    {
        if (result.Term > term)
        {
            raft.StepDown(result.Term);
        }
        else if (result.Value.Result is HeartbeatResult.Rejected)
        {
            follower.NextIndex = (int)Math.Max(1, Math.Min(follower.NextIndex - 1, result.Value.LastIndex + 1));
            Wake();
        }
        else
        {
            follower.MatchIndex = Math.Max(follower.MatchIndex, lastSentIndex);
            follower.NextIndex = follower.MatchIndex + 1;
            AdvanceCommitIndex();
            if (follower.NextIndex <= raft.Disk.Log.Count)
            {
                Wake();
            }
        }
    }

    private void AdvanceCommitIndex()
    {
        int[] storedIndexes = [raft.Disk.FlushedIndex, .. followers.Values.Select(follower => follower.MatchIndex)];
        Array.Sort(storedIndexes);
        var majorityIndex = storedIndexes[(storedIndexes.Length - 1) / 2];
        if (majorityIndex > raft.CommitIndex && raft.GetTermAt(majorityIndex) == term)
        {
            raft.Commit(majorityIndex);
            Wake();
        }
    }

    private sealed class Follower
    {
        public int NextIndex { get; set; }

        public int MatchIndex { get; set; }

        public long LastResponseTicks { get; set; }

        public bool HasRequestInFlight { get; set; }
    }
}
