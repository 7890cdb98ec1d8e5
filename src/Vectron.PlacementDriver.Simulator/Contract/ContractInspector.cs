using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Runs every check on every response of a run and records the breaches. Safe for concurrent callers.</summary>
internal sealed class ContractInspector(ImmutableArray<IContractCheck> checks)
{
    // Limits memory use in a long run against a badly broken driver.
    private const int MaxStoredBreaches = 10_000;

    private readonly Lock gate = new();
    private readonly List<ContractBreach> breaches = [];

    /// <summary>What the responses have revealed about the cluster.</summary>
    public ObservedCluster Cluster { get; } = new();

    /// <summary>The number of breaches so far.</summary>
    public int BreachCount { get; private set; }

    /// <summary>The first 10,000 breaches, in order.</summary>
    public ImmutableArray<ContractBreach> Breaches
    {
        get
        {
            lock (gate)
            {
                return [.. breaches];
            }
        }
    }

    /// <summary>Checks a response, then adds its information to the observed cluster.</summary>
    public void Inspect(Exchange exchange)
    {
        var parsed = exchange with { Assignments = ReadAssignments(exchange.Response) };
        lock (gate)
        {
            foreach (var check in checks)
            {
                foreach (var detail in check.FindBreaches(parsed, Cluster))
                {
                    AddBreach(new ContractBreach(check.Name, check.Rule, detail, exchange.Location));
                }
            }

            Cluster.Record(parsed);
        }
    }

    /// <summary>
    /// Announces that a collection is about to be created. The checks need to know this in advance, because responses
    /// to other callers may show the new collection before the creation is acknowledged.
    /// </summary>
    public void Announce(CreateCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.Announce(request);
        }
    }

    /// <summary>
    /// Announces that a collection is about to be deleted. From now on, responses may or may not show it.
    /// </summary>
    public void Announce(DeleteCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.Announce(request);
        }
    }

    /// <summary>
    /// Records that the driver's state was replaced by an older copy without the driver's knowledge. The driver may
    /// therefore have forgotten the latest epochs that it sent.
    /// </summary>
    public void RecordSilentRestore()
    {
        lock (gate)
        {
            Cluster.WasSilentlyRestored = true;
        }
    }

    /// <summary>
    /// The number of deletions seen so far. Read it before sending a call, and store it in
    /// <see cref="Exchange.DeletionCountAtSend"/>.
    /// </summary>
    public int DeletionCount
    {
        get
        {
            lock (gate)
            {
                return Cluster.DeletionCount;
            }
        }
    }

    /// <summary>See <see cref="ObservedCluster.GetCollectionsToVerify"/>.</summary>
    public ImmutableSortedSet<string> GetCollectionsToVerify(HeartbeatRequest heartbeat, HeartbeatResponse response)
    {
        lock (gate)
        {
            return ReadAssignments(response) is { } list ? Cluster.GetCollectionsToVerify(heartbeat, list) : [];
        }
    }

    /// <summary>See <see cref="ObservedCluster.GetCollectionVersion"/>.</summary>
    public int GetCollectionVersion(string collection)
    {
        lock (gate)
        {
            return Cluster.GetCollectionVersion(collection);
        }
    }

    /// <summary>
    /// Records that a collection exists. Does nothing if newer information about the collection arrived while the call
    /// to the driver was in progress.
    /// </summary>
    /// <param name="expectedVersion">The collection's <see cref="GetCollectionVersion"/> at the time the call was sent.</param>
    /// <param name="status">The driver's response.</param>
    /// <param name="onShardsDeleted">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordExists(int expectedVersion, GetCollectionStatusResponse status, Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetCollectionVersion(status.Name) != expectedVersion)
            {
                return false;
            }

            onShardsDeleted(Cluster.RecordExists(status));
            return true;
        }
    }

    /// <summary>
    /// Records that a collection does not exist. Does nothing if newer information about the collection arrived while
    /// the call to the driver was in progress.
    /// </summary>
    /// <param name="expectedVersion">The collection's <see cref="GetCollectionVersion"/> at the time the call was sent.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="earlierHeartbeatResponse">A heartbeat response that arrived before the call was sent; null for none.</param>
    /// <param name="onShardsDeleted">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordDeleted(int expectedVersion, string collection, HeartbeatResponse? earlierHeartbeatResponse, Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetCollectionVersion(collection) != expectedVersion)
            {
                return false;
            }

            var assignments = ReadAssignments(earlierHeartbeatResponse)?.Items ?? [];
            var listedShardIds = assignments.Where(item => item.Collection == collection).Select(item => item.ShardId);
            onShardsDeleted(Cluster.RecordDeleted(collection, listedShardIds));
            return true;
        }
    }

    /// <summary>Records a breach that was found elsewhere.</summary>
    public void Report(ContractBreach breach)
    {
        lock (gate)
        {
            AddBreach(breach);
        }
    }

    private void AddBreach(ContractBreach breach)
    {
        BreachCount++;
        if (breaches.Count < MaxStoredBreaches)
        {
            breaches.Add(breach);
        }
    }

    private static ReceivedAssignments? ReadAssignments(IMessage? response) =>
        response is HeartbeatResponse { Ok: true } heartbeat ? ReceivedAssignmentsReader.Read(heartbeat.Message) : null;
}
