using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>
/// What the lab's driver knows about one worker: its list, and what it has reported since its last start. The recipe
/// changes the list while the driver's threads read it, so the list is replaced as a whole.
/// </summary>
internal sealed class DriverRecord(int id, string grpcAddress, string raftAddress)
{
    private readonly ConcurrentQueue<(long ArrivedAt, HeartbeatRequest Request)> heartbeats = new();
    private volatile RegisterWorkerRequest? registration;

    private volatile ImmutableSortedDictionary<ulong, ListedShard> shards =
        ImmutableSortedDictionary<ulong, ListedShard>.Empty;

    public int Id => id;

    public string GrpcAddress => grpcAddress;

    public string RaftAddress => raftAddress;

    /// <summary>What the worker announced, or null if it has not registered since its last start.</summary>
    public IReadOnlyList<string>? Capabilities => registration?.Capabilities;

    /// <summary>The size that the worker sent for its disk; 0 for none, or if it has not registered.</summary>
    public long DiskBytes => registration?.DiskBytes ?? 0;

    /// <summary>The id that the worker sent for its disk; empty for none, or if it has not registered.</summary>
    public string DataIncarnation => registration?.DataIncarnation ?? "";

    /// <summary>The list, in the order of the shards' ids.</summary>
    public IReadOnlyDictionary<ulong, ListedShard> Shards => shards;

    /// <summary>Adds or replaces an entry. A running worker gets it with its next heartbeat, within 5 s.</summary>
    public void List(ListedShard shard) => shards = shards.SetItem(shard.Id, shard);

    /// <summary>Replaces the whole list at once, so that no heartbeat gets a part of the change.</summary>
    public void ReplaceList(IEnumerable<ListedShard> list) =>
        shards = list.ToImmutableSortedDictionary(shard => shard.Id, shard => shard);

    public void ClearList() => shards = shards.Clear();

    public string FormatList() =>
        new JsonArray([.. shards.Values.Select(shard => shard.ToJson(this))]).ToJsonString();

    public void Register(RegisterWorkerRequest request) => registration = request;

    public void AddHeartbeat(HeartbeatRequest request) => heartbeats.Enqueue((Stopwatch.GetTimestamp(), request));

    /// <summary>
    /// Returns the first heartbeat that arrived more than a delay after a timestamp, if there is one.
    /// </summary>
    public HeartbeatRequest? FindHeartbeat(long timestamp, TimeSpan delay) => heartbeats
        .Where(heartbeat => Stopwatch.GetElapsedTime(timestamp, heartbeat.ArrivedAt) > delay)
        .Select(heartbeat => heartbeat.Request)
        .FirstOrDefault();

    /// <summary>The heartbeats since the worker's last start, oldest first.</summary>
    public IEnumerable<HeartbeatRequest> Heartbeats => heartbeats.Select(heartbeat => heartbeat.Request);

    /// <summary>The reports of a shard's members, from a heartbeat on. Each enumeration has the newest too.</summary>
    public IEnumerable<ShardMembershipInfo> GetMemberReports(ulong shard, int firstHeartbeat) => Heartbeats
        .Skip(firstHeartbeat)
        .SelectMany(heartbeat => heartbeat.ShardMembership)
        .Where(report => report.ShardId == shard);

    public void ForgetReports()
    {
        registration = null;
        heartbeats.Clear();
    }
}
