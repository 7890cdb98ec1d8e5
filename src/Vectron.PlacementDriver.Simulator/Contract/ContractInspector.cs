using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Runs every check on every response of a run and records the breaches. Safe for concurrent callers.</summary>
internal sealed class ContractInspector(ImmutableArray<IContractCheck> checks)
{
    // Limits memory use in a long run against a badly broken driver.
    private const int MaxStoredBreaches = 10_000;

    // Guards the breaches, the observed cluster and the state of the checks.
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

    /// <summary>
    /// Returns the collections whose shards unexpectedly appear in a worker's assignment list or disappear from it.
    /// </summary>
    public ImmutableSortedSet<string> GetCollectionsToVerify(HeartbeatRequest heartbeat, HeartbeatResponse response)
    {
        lock (gate)
        {
            if (ReadAssignments(response) is not { } list)
            {
                return [];
            }

            return Cluster.GetCollectionsToVerify(heartbeat, list);
        }
    }

    /// <summary>
    /// Returns a counter that grows with each recorded answer on whether the collection exists. Read it before asking
    /// the driver, and pass it to <see cref="TryRecordExists"/> or <see cref="TryRecordDeleted"/>. If it has grown
    /// meanwhile, they record nothing, because another caller's answer may be newer.
    /// </summary>
    public int GetCollectionVersion(string collection)
    {
        lock (gate)
        {
            return Cluster.GetCollectionVersion(collection);
        }
    }

    /// <summary>Records the driver's answer that a collection exists.</summary>
    /// <param name="expectedVersion">The collection's <see cref="GetCollectionVersion"/> at the time the call was sent.</param>
    /// <param name="status">The driver's response.</param>
    /// <param name="onShardsDeleted">
    /// Called under the lock with the shards of an earlier collection of the same name, which must have been deleted.
    /// </param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordExists(
        int expectedVersion, GetCollectionStatusResponse status, Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetCollectionVersion(status.Name) != expectedVersion)
            {
                return false;
            }

            var replacedShardIds = Cluster.RecordExists(status);
            onShardsDeleted(replacedShardIds);
            return true;
        }
    }

    /// <summary>Records the driver's answer that a collection does not exist.</summary>
    /// <param name="expectedVersion">The collection's <see cref="GetCollectionVersion"/> at the time the call was sent.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="earlierHeartbeatResponse">
    /// A heartbeat response that arrived before the call was sent, or null. If it lists shards of the collection, they
    /// are recorded as deleted too.
    /// </param>
    /// <param name="onShardsDeleted">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether the information was recorded.</returns>
    public bool TryRecordDeleted(
        int expectedVersion,
        string collection,
        HeartbeatResponse? earlierHeartbeatResponse,
        Action<ImmutableArray<ulong>> onShardsDeleted)
    {
        lock (gate)
        {
            if (Cluster.GetCollectionVersion(collection) != expectedVersion)
            {
                return false;
            }

            var assignments = ReadAssignments(earlierHeartbeatResponse)?.Items ?? [];
            var listedShardIds = assignments.Where(item => item.Collection == collection).Select(item => item.ShardId);
            var deletedShardIds = Cluster.RecordDeleted(collection, listedShardIds);
            onShardsDeleted(deletedShardIds);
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
