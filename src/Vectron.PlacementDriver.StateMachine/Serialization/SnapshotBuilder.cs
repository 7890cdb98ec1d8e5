using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Builds the cluster state from the lines of a snapshot.</summary>
internal sealed class SnapshotBuilder
{
    private readonly PlacementSnapshot emptyState = PlacementSnapshot.Empty;
    private readonly ImmutableList<SettingsRevision>.Builder settingsHistory = ImmutableList.CreateBuilder<SettingsRevision>();
    private readonly ImmutableSortedDictionary<ulong, Peers.Peer>.Builder peers;
    private readonly IdDictionary<Worker>.Builder workers;
    private readonly ImmutableSortedDictionary<ulong, AbsentWorker>.Builder absentWorkers;
    private readonly ImmutableSortedDictionary<string, ulong>.Builder workerIdsByAddress;
    private readonly ImmutableSortedDictionary<ulong, Reranker>.Builder rerankers;
    private readonly ImmutableSortedDictionary<string, ulong>.Builder rerankerIdsByAddress;
    private readonly IdDictionary<Shard>.Builder shards;
    private readonly ImmutableSortedDictionary<string, Collection>.Builder collections;
    private readonly ImmutableSortedDictionary<string, IdempotencyRecord>.Builder idempotencyRecords;
    private readonly ImmutableSortedDictionary<ulong, ShardReshape>.Builder reshapes;
    private readonly List<string> idempotencyKeysInOrder = [];
    private readonly List<HistoryEntry> history = [];
    private readonly List<HistoryEntry> lastingHistory = [];
    private readonly ImmutableSortedDictionary<string, CollectionOutage>.Builder openOutages;
    private readonly ImmutableSortedDictionary<string, PoolMember>.Builder poolMembers = PoolMember.None.ToBuilder();
    private readonly List<Revocation> revocations = [];
    private readonly List<ulong> movingShardIds = [];
    private readonly List<ulong> misreplicatedShardIds = [];
    private readonly List<ulong> neverLedShardIds = [];
    private readonly List<ulong> damagedShardIds = [];
    private readonly FormerHostAddresses formerHostAddresses = new();
    private long formerHostCount;
    private OutvotedCopies outvotedCopies = OutvotedCopies.None;
    private ImmutableSortedSet<ulong> searchOnlyWorkerIds = [];
    private SnapshotGlobals? globals;
    private IncomingBackup? incomingBackup;

    public SnapshotBuilder()
    {
        peers = emptyState.Peers.ToBuilder();
        workers = emptyState.Workers.ToBuilder();
        absentWorkers = emptyState.AbsentWorkers.ToBuilder();
        workerIdsByAddress = emptyState.WorkerIdsByRaftAddress.ToBuilder();
        rerankers = emptyState.Rerankers.ToBuilder();
        rerankerIdsByAddress = emptyState.RerankerIdsByGrpcAddress.ToBuilder();
        shards = emptyState.Shards.ToBuilder();
        collections = emptyState.Collections.ToBuilder();
        idempotencyRecords = emptyState.Idempotency.ByKey.ToBuilder();
        reshapes = emptyState.Reshapes.ToBuilder();
        openOutages = emptyState.OpenOutages.ToBuilder();
    }

    /// <summary>The addresses of the former hosts that were added so far, by worker id.</summary>
    public IdDictionary<string> KnownAddresses => formerHostAddresses.ToImmutable();

    /// <summary>Adds a line.</summary>
    /// <exception cref="ArgumentException">
    /// The line is empty, repeats an id, or refers to something that no earlier line contains.
    /// </exception>
    public void Add(SnapshotLine line)
    {
        switch (line)
        {
            // The "totals" line holds the cluster-wide values.
            case { Totals: { } globalValues } when globals is null:
                globals = globalValues;
                incomingBackup = globalValues.Incoming;
                break;
            case { Revocation: { } revocation }:
                revocations.Add(revocation);
                break;
            case { PoolMember: { } member }:
                poolMembers.Add(member.RaftAddress, member);
                break;
            case { SettingsRevision: { } revision }:
                settingsHistory.Add(revision);
                break;
            case { Peer: { } peer }:
                peers.Add(peer.NodeId, peer);
                break;
            case { Worker: { } worker }:
                AddWorker(worker);
                break;
            case { Absent: { } absentWorker }:
                absentWorkers.Add(absentWorker.Worker.Id, absentWorker);
                AddAddress(absentWorker.Worker);
                break;
            case { Reranker: { } reranker }:
                rerankers.Add(reranker.Id, reranker);
                rerankerIdsByAddress.Add(reranker.GrpcAddress, reranker.Id);
                break;
            case { Shard: { } shard }:
                AddShard(shard);
                break;
            case { Reshape: { } reshape }:
                reshapes.Add(reshape.Id, reshape);
                break;
            case { Collection: { } collection }:
                AddCollection(collection);
                break;
            case { Idempotency: { } record }:
                idempotencyRecords.Add(record.Key, new IdempotencyRecord(record.RequestDigest, record.Outcome, record.UnixMs));
                idempotencyKeysInOrder.Add(record.Key);
                break;
            case { History: { } entry }:
                history.Add(entry);
                break;
            case { LastingHistory: { } entry }:
                lastingHistory.Add(entry);
                break;
            case { OpenOutage: { } outage }:
                openOutages.Add(outage.Name, outage);
                break;
            case { RestorePart: { } part } when incomingBackup is not null:
                incomingBackup = incomingBackup.WithPart(part.Data);
                break;
            default:
                throw new ArgumentException("its content is not expected at this position");
        }
    }

    /// <summary>Creates the state.</summary>
    /// <exception cref="ArgumentException">A line is missing.</exception>
    public PlacementSnapshot Build()
    {
        var globalValues = globals ?? throw new ArgumentException("the line with the totals is missing");
        var state = emptyState with
        {
            AppliedIndex = globalValues.AppliedIndex,
            FeatureLevel = globalValues.FeatureLevel ?? FeatureLevels.First,
            Revision = globalValues.Revision,
            ClockUnixMs = globalValues.ClockUnixMs,
            NextWorkerId = globalValues.NextWorkerId,
            NextShardId = globalValues.NextShardId,
            NextRerankerId = globalValues.NextRerankerId,
            AssignmentsEpoch = globalValues.AssignmentsEpoch,
            Identity = globalValues.Identity,
            Settings = globalValues.Settings,
            SettingsHistory = settingsHistory.ToImmutable(),
            Pauses = globalValues.Pauses,
            PoolMembers = poolMembers.ToImmutable(),
            Freeze = globalValues.Freeze,
            SkippedShardIds = globalValues.SkippedShardIds,
            LostStateSigns = globalValues.LostStateSigns,
            FirstDay = globalValues.FirstDay,
            FirstShardId = globalValues.FirstShardId,
            NewerBackupIds = globalValues.NewerBackupIds,
            Revocations = revocations.Count > 0 ? [.. revocations] : globalValues.Revocations,
            ReservedWorkerIds = globalValues.StrangerIds, // StrangerIds is the name in the snapshot format.
            IncomingBackup = incomingBackup,
            Peers = peers.ToImmutable(),
            Workers = workers.ToImmutable(),
            AbsentWorkers = absentWorkers.ToImmutable(),
            WorkerIdsByRaftAddress = workerIdsByAddress.ToImmutable(),
            Rerankers = rerankers.ToImmutable(),
            RerankerIdsByGrpcAddress = rerankerIdsByAddress.ToImmutable(),
            History = HistoryLedger.Of(history),
            LastingHistory = HistoryLedger.Of(lastingHistory),
            OpenOutages = openOutages.ToImmutable(),
            SearchOnlyWorkerIds = searchOnlyWorkerIds,
            Shards = shards.ToImmutable(),
            MovingShards = ImmutableSortedSet.CreateRange(movingShardIds),
            MisreplicatedShards = ImmutableSortedSet.CreateRange(misreplicatedShardIds),
            NeverLedShards = ImmutableSortedSet.CreateRange(neverLedShardIds),
            DamagedShards = ImmutableSortedSet.CreateRange(damagedShardIds),
            OutvotedCopies = outvotedCopies,
            FormerHostCount = formerHostCount,
            Reshapes = reshapes.ToImmutable(),
            Collections = collections.ToImmutable(),
            Idempotency = new IdempotencyLedger
            {
                ByKey = idempotencyRecords.ToImmutable(),
                KeysOldestFirst = ImmutableQueue.CreateRange(idempotencyKeysInOrder),
            },
        };
        return state with { ListSizes = ListSizes.Of(state), AssignmentBytes = AssignmentBytes.Of(state) };
    }

    private void AddWorker(Worker worker)
    {
        workers.Add(worker.Id, worker);
        AddAddress(worker);
        if (worker.IsSearchOnly && !worker.IsRetired)
        {
            searchOnlyWorkerIds = searchOnlyWorkerIds.Add(worker.Id);
        }
    }

    private void AddAddress(Worker worker)
    {
        if (!worker.IsRetired)
        {
            workerIdsByAddress.Add(worker.RaftAddress, worker.Id);
        }
    }

    private void AddShard(Shard shard)
    {
        formerHostAddresses.Share(shard);
        formerHostCount += shard.FormerHosts.Length;
        shards.Add(shard.Id, shard);
        if (shard.IsMoving)
        {
            movingShardIds.Add(shard.Id);
        }

        if (HostIndex.IsMisreplicated(shard))
        {
            misreplicatedShardIds.Add(shard.Id);
        }

        if (HostIndex.HasNeverHadLeader(shard))
        {
            neverLedShardIds.Add(shard.Id);
        }

        outvotedCopies = outvotedCopies.Update(before: null, shard);
        if (CopyDamage.MayNeedRepair(shard))
        {
            damagedShardIds.Add(shard.Id);
        }
    }

    private void AddCollection(SnapshotCollection collection) =>
        collections.Add(collection.Name, new Collection
        {
            Name = collection.Name,
            Dimension = collection.Dimension,
            Distance = collection.Distance,
            ReplicationFactor = collection.ReplicationFactor,
            Placement = collection.Placement,
            CreatedUnixMs = collection.CreatedUnixMs,
            ChosenShards = collection.ChosenShards,
            IsDeleteProtected = collection.DeleteProtected == true,
            Split = collection.Split?.Fits(collection.ShardIds) == false
                ? throw new ArgumentException("the requested split does not fit the collection's shards")
                : collection.Split,
            SplitFailure = collection.SplitFailure,
            Routes = RouteTable.Create(collection.ShardIds.Select(id => (id, GetShardRange(id)))),
        });

    private KeyRange GetShardRange(ulong shardId) => shards.GetValueOrDefault(shardId) is { } shard
        ? shard.Range
        : throw new ArgumentException($"the collection refers to shard {shardId}, which no earlier line defines");
}
