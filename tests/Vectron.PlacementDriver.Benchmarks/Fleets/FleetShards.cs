using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>The shards of a fleet. All workers share them, so that their reports agree.</summary>
internal sealed class FleetShards
{
    private const int WritesPerSecond = 5;

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, FleetShard> shardsById = [];
    private readonly Dictionary<ulong, IReadOnlyList<AssignedShard>> assignmentsByWorkerId = [];
    private readonly Stopwatch writeTime = new();

    /// <summary>Counts the shards that have a leader.</summary>
    public int CountWithLeader()
    {
        lock (gate)
        {
            return shardsById.Values.Count(shard => shard.LeaderId != 0);
        }
    }

    /// <summary>Makes the applied indexes grow from now on.</summary>
    public void StartWrites()
    {
        lock (gate)
        {
            writeTime.Start();
        }
    }

    /// <summary>Makes a worker run these replicas and no others.</summary>
    public void Assign(ulong workerId, IReadOnlyList<AssignedShard> assignments)
    {
        lock (gate)
        {
            var previous = assignmentsByWorkerId.GetValueOrDefault(workerId, []);
            if (ReferenceEquals(previous, assignments))
            {
                return;
            }

            assignmentsByWorkerId[workerId] = assignments;
            foreach (var removed in previous.ExceptBy(assignments.Select(shard => shard.Id), shard => shard.Id))
            {
                shardsById[removed.Id].StopReplica(workerId);
            }

            foreach (var assigned in assignments)
            {
                if (!shardsById.TryGetValue(assigned.Id, out var shard))
                {
                    shardsById[assigned.Id] = shard = new FleetShard(assigned);
                }

                shard.StartReplica(workerId);
            }
        }
    }

    /// <summary>Brings a worker's replicas up to date, and returns the heartbeat that describes them.</summary>
    public HeartbeatRequest Advance(ulong workerId, bool includesMembers)
    {
        lock (gate)
        {
            var assignments = assignmentsByWorkerId.GetValueOrDefault(workerId, []);
            var index = (ulong)(writeTime.Elapsed.TotalSeconds * WritesPerSecond);
            var heartbeat = new HeartbeatRequest
            {
                WorkerId = workerId.ToString(CultureInfo.InvariantCulture),
                Timestamp = DateTimeOffset.UtcNow.ToUnixTimeSeconds(),
                ActiveShards = assignments.Count,
            };
            foreach (var assigned in assignments)
            {
                var shard = shardsById[assigned.Id];
                shard.Reconcile(workerId, assigned);
                shard.ApplyUpTo(index);
                shard.Report(heartbeat, workerId, assigned.Epoch, includesMembers);
            }

            return heartbeat;
        }
    }
}
