using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Runs every check on every answer of a run and records the breaches. Safe for concurrent callers.</summary>
internal sealed class ContractInspector(ImmutableArray<IContractCheck> checks)
{
    // Limits memory use in a long run against a badly broken driver.
    private const int MaxStoredBreaches = 10_000;

    private readonly Lock gate = new();
    private readonly List<ContractBreach> breaches = [];

    /// <summary>What the answers have revealed about the cluster.</summary>
    public ObservedCluster Cluster { get; } = new();

    /// <summary>The number of breaches so far.</summary>
    public int Count { get; private set; }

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

    /// <summary>Checks an answer, then adds its information to the observed cluster.</summary>
    public void Examine(Exchange exchange)
    {
        var parsed = exchange with { Assignments = Assignments(exchange.Response) };
        lock (gate)
        {
            foreach (var check in checks)
            {
                foreach (var detail in check.Examine(parsed, Cluster))
                {
                    AddBreach(new ContractBreach(check.Name, check.Sentence, detail, exchange.Where));
                }
            }

            Cluster.Learn(parsed);
        }
    }

    /// <summary>
    /// Announces that a collection is about to be created, because answers to other callers may show the new collection
    /// before the creation is acknowledged.
    /// </summary>
    public void Announce(CreateCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.Announce(request);
        }
    }

    /// <summary>
    /// Announces that a collection is about to be deleted. From now on, answers may or may not show it.
    /// </summary>
    public void Announce(DeleteCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.Announce(request);
        }
    }

    /// <summary>
    /// Records a silent restore. The driver's state is now older, so it may not know its latest epochs.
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
    /// <see cref="Exchange.Retirements"/>.
    /// </summary>
    public int Retirements
    {
        get
        {
            lock (gate)
            {
                return Cluster.Retirements;
            }
        }
    }

    /// <summary>See <see cref="ObservedCluster.CollectionsToVerify"/>.</summary>
    public ImmutableSortedSet<string> CollectionsToVerify(HeartbeatRequest heartbeat, HeartbeatResponse answer)
    {
        lock (gate)
        {
            return Assignments(answer) is { } list ? Cluster.CollectionsToVerify(heartbeat, list) : [];
        }
    }

    /// <summary>See <see cref="ObservedCluster.VersionOf"/>.</summary>
    public int VersionOf(string collection)
    {
        lock (gate)
        {
            return Cluster.VersionOf(collection);
        }
    }

    /// <summary>
    /// Records that a collection exists. Does nothing if newer information about the collection arrived during the
    /// call.
    /// </summary>
    /// <param name="version">The collection's <see cref="VersionOf"/> at the time the call was sent.</param>
    /// <param name="status">What the driver answered.</param>
    /// <param name="onRetired">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether it was recorded.</returns>
    public bool RecordExists(int version, GetCollectionStatusResponse status, Action<ImmutableArray<ulong>> onRetired)
    {
        lock (gate)
        {
            if (Cluster.VersionOf(status.Name) != version)
            {
                return false;
            }

            onRetired(Cluster.RecordExists(status));
            return true;
        }
    }

    /// <summary>
    /// Records that a collection does not exist. Does nothing if newer information about the collection arrived during
    /// the call.
    /// </summary>
    /// <param name="version">The collection's <see cref="VersionOf"/> at the time the call was sent.</param>
    /// <param name="collection">Its name.</param>
    /// <param name="seen">A heartbeat response that arrived before the call was sent; null for none.</param>
    /// <param name="onRetired">Called under the lock with the shards that are now known to be deleted.</param>
    /// <returns>Whether it was recorded.</returns>
    public bool RecordDeleted(int version, string collection, HeartbeatResponse? seen, Action<ImmutableArray<ulong>> onRetired)
    {
        lock (gate)
        {
            if (Cluster.VersionOf(collection) != version)
            {
                return false;
            }

            var listed = (Assignments(seen)?.Items ?? []).Where(item => item.Collection == collection).Select(item => item.ShardId);
            onRetired(Cluster.RecordDeleted(collection, listed));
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
        Count++;
        if (breaches.Count < MaxStoredBreaches)
        {
            breaches.Add(breach);
        }
    }

    private static ReceivedAssignments? Assignments(IMessage? response) =>
        response is HeartbeatResponse { Ok: true } heartbeat ? ReceivedAssignmentsReader.Read(heartbeat.Message) : null;
}
