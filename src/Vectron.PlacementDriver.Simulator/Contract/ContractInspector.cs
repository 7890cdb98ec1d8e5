using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Runs every check on every response of a run and records the breaches. Safe for concurrent callers.</summary>
internal sealed partial class ContractInspector(ImmutableArray<IContractCheck> checks)
{
    // Limits memory use in a long run against a badly broken driver.
    private const int MaxStoredBreaches = 10_000;

    // Guards the breaches, the observed cluster and the state of the checks.
    private readonly Lock gate = new();
    private readonly List<ContractBreach> breaches = [];

    /// <summary>
    /// What the responses have revealed about the cluster. Access through this property takes no lock, so it is safe
    /// only while no other caller uses the inspector.
    /// </summary>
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

    /// <summary>
    /// A counter that grows whenever shards are recorded as deleted. Read it before sending a call, and store it in
    /// <see cref="Exchange.DeletionCountAtSend"/>. The checks can then tell which deletions came before the call.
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

    /// <summary>
    /// Announces that a collection is about to be created. The checks need to know this in advance, because responses
    /// to other callers may show the new collection before the creation is acknowledged.
    /// </summary>
    public void Announce(CreateCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.ExpectCreation(request);
        }
    }

    /// <summary>
    /// Announces that a collection is about to be deleted. From now on, responses may or may not show it.
    /// </summary>
    public void Announce(DeleteCollectionRequest request)
    {
        lock (gate)
        {
            Cluster.ExpectDeletion(request);
        }
    }

    /// <inheritdoc cref="ObservedCluster.RecordBackup"/>
    public void RecordBackup()
    {
        lock (gate)
        {
            Cluster.RecordBackup();
        }
    }

    /// <inheritdoc cref="ObservedCluster.RecordRestore"/>
    public void RecordRestore()
    {
        lock (gate)
        {
            Cluster.RecordRestore();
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
            Cluster.RecordSilentRestore();
        }
    }

    /// <inheritdoc cref="ObservedCluster.RecordForcedEndOfFreeze"/>
    public void RecordForcedEndOfFreeze()
    {
        lock (gate)
        {
            Cluster.RecordForcedEndOfFreeze();
        }
    }

    private static ReceivedAssignments? ReadAssignments(IMessage? response) =>
        response is HeartbeatResponse { Ok: true } heartbeat ? ReceivedAssignmentsReader.Read(heartbeat.Message) : null;
}
