using System.Collections.Immutable;
using System.Net;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Remembers for a minute which workers and gateways this node has refused, for <c>doctor</c>.</summary>
internal sealed class ClientRefusalTracker(TimeProvider time)
{
    /// <summary>The most refusals of authenticated callers that are kept, and the most of other callers.</summary>
    public const int MaxPerList = 100;

    private const int MaxTextLength = 400;

    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    // A stranger whose calls span less than this has made one attempt, perhaps with a few retries.
    private static readonly TimeSpan MaxStraySpan = TimeSpan.FromSeconds(10);

    private readonly Lock sync = new();

    // Strangers cannot crowd out authenticated callers.
    private readonly Dictionary<ClientRefusal, Timestamps> authenticated = [];
    private readonly Dictionary<ClientRefusal, Timestamps> unauthenticated = [];

    /// <summary>Records that a caller with valid credentials was denied a call.</summary>
    public void RecordDenied(Identity caller, IPAddress? from, string reason, string workerRaftAddress = "") =>
        Record(authenticated, CreateRefusal(caller, from, reason, workerRaftAddress));

    /// <summary>Records that an unknown worker got no id, because its disk has held shards.</summary>
    public void RecordUnknownDisk(string raftAddress) =>
        Record(authenticated, new ClientRefusal { WorkerRaftAddress = raftAddress, HasUnknownDisk = true });

    /// <summary>Records that a caller had no valid credentials.</summary>
    public void RecordUnauthenticated(Identity? claimed, IPAddress? from, string reason)
    {
        var workerRaftAddress = claimed is { Role: Role.Worker } ? claimed.Name : "";
        Record(unauthenticated, CreateRefusal(claimed, from, reason, workerRaftAddress));
    }

    /// <summary>Lists the recent refusals, and forgets the others.</summary>
    public ImmutableArray<ClientRefusal> Describe()
    {
        lock (sync)
        {
            RemoveOld(authenticated);
            RemoveOld(unauthenticated);
            var strangers = unauthenticated.Select(each => new ClientRefusal(each.Key)
            {
                IsStray = time.GetElapsedTime(each.Value.First, each.Value.Last) < MaxStraySpan,
            });
            return [.. authenticated.Keys, .. strangers];
        }
    }

    private static ClientRefusal CreateRefusal(Identity? caller, IPAddress? from, string reason, string raftAddress)
    {
        var address = from is { IsIPv4MappedToIPv6: true } ? from.MapToIPv4() : from;
        var client = $"{caller?.ToString() ?? "a worker"} at {address}";
        return new ClientRefusal { Client = client, Reason = Cut(reason), WorkerRaftAddress = Cut(raftAddress) };
    }

    // Callers choose parts of these texts, and the whole list must fit into a node's answer to the others.
    private static string Cut(string text) =>
        text.Length <= MaxTextLength ? text : string.Concat(text.EnumerateRunes().Take(MaxTextLength));

    private void Record(Dictionary<ClientRefusal, Timestamps> list, ClientRefusal refusal)
    {
        lock (sync)
        {
            var now = time.GetTimestamp();
            var isKnown = list.TryGetValue(refusal, out var earlier);
            if (isKnown || list.Count < MaxPerList)
            {
                list[refusal] = new Timestamps(First: isKnown && !IsOld(earlier) ? earlier.First : now, Last: now);
            }
        }
    }

    private void RemoveOld(Dictionary<ClientRefusal, Timestamps> list)
    {
        foreach (var (refusal, timestamps) in list)
        {
            if (IsOld(timestamps))
            {
                list.Remove(refusal);
            }
        }
    }

    private bool IsOld(Timestamps timestamps) => time.GetElapsedTime(timestamps.Last) > Retention;

    private readonly record struct Timestamps(long First, long Last);
}
