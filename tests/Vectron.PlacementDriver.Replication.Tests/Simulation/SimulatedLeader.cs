using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// The leader's loop for one term: it flushes, sends to every peer that has no request in flight, and commits the
/// entries that a majority has stored. The leader steps down if a majority stays silent for too long.
/// </summary>
internal sealed class SimulatedLeader(EventLoop loop, SimulatedProcess process, SimulatedRaft raft, SimulatedPeers peers)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StepDownTimeout = TimeSpan.FromMilliseconds(1_000);

    private readonly long term = raft.Term;
    private readonly int firstIndex = raft.Disk.Log.Count + 1;
    private readonly Dictionary<ulong, Follower> followers = peers.Senders.Keys.ToDictionary(
        node => node, _ => new Follower { Next = raft.Disk.Log.Count + 1, Answered = loop.Now });

    private TaskCompletionSource wake = NewWakeSignal();
    private bool stopped;

    /// <summary>Whether an entry of this leader's term is committed.</summary>
    public bool HasCommitted => raft.CommitIndex >= firstIndex && raft.LeadershipTerm == term;

    public void Start() => loop.Watch(RunAsync());

    /// <summary>Signals that there is something to send.</summary>
    public void Wake() => wake.TrySetResult();

    /// <summary>Stops the loop. Returns false if it was already stopped.</summary>
    public bool Stop() => !Interlocked.Exchange(ref stopped, true);

    private bool IsActive => !stopped && raft.Term == term && process.IsAlive;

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
            foreach (var (node, follower) in followers)
            {
                if (!follower.HasRequestInFlight)
                {
                    loop.Watch(SendAsync(node, follower));
                }
            }

            if (followers.Values.Count(follower => loop.Now - follower.Answered > StepDownTimeout.Ticks) * 2 > followers.Count)
            {
                raft.StepDown(raft.Term);
                return;
            }

            var woken = wake;
            var heartbeatTimer = loop.Schedule(HeartbeatInterval, process, "heartbeat", term, () => woken.TrySetResult());
            await woken.Task;
            heartbeatTimer.Cancel();
            wake = NewWakeSignal();
        }
    }

    private async Task SendAsync(ulong node, Follower follower)
    {
        follower.HasRequestInFlight = true;
        try
        {
            var prev = follower.Next - 1;
            BinaryLogEntry[] entries = [.. raft.Disk.Log.Skip(prev).Select(each => new BinaryLogEntry { Content = each.Data.Memory, Term = each.Term })];
            var result = await peers.Senders[node].SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
                term, entries, prev, raft.TermAt(prev), raft.CommitIndex, CancellationToken.None);
            follower.Answered = loop.Now;
            if (IsActive)
            {
                HandleResult(follower, prev + entries.Length, result);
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
            follower.Next = (int)Math.Max(1, Math.Min(follower.Next - 1, result.Value.LastIndex + 1));
            Wake();
        }
        else
        {
            follower.Match = Math.Max(follower.Match, lastSentIndex);
            follower.Next = follower.Match + 1;
            AdvanceCommitIndex();
            if (follower.Next <= raft.Disk.Log.Count)
            {
                Wake();
            }
        }
    }

    private void AdvanceCommitIndex()
    {
        int[] onDisk = [raft.Disk.Flushed, .. followers.Values.Select(follower => follower.Match)];
        Array.Sort(onDisk);
        var majority = onDisk[(onDisk.Length - 1) / 2];
        if (majority > raft.CommitIndex && raft.TermAt(majority) == term)
        {
            raft.Commit(majority);
            Wake();
        }
    }

    private sealed class Follower
    {
        public int Next { get; set; }

        public int Match { get; set; }

        public long Answered { get; set; }

        public bool HasRequestInFlight { get; set; }
    }
}
