using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Builds a state from the lines of a snapshot.</summary>
internal sealed class SnapshotBuilder
{
    private readonly PlacementSnapshot empty = PlacementSnapshot.Empty;
    private readonly ImmutableList<SettingsRevision>.Builder settingsHistory = ImmutableList.CreateBuilder<SettingsRevision>();
    private readonly ImmutableSortedDictionary<ulong, Peers.Peer>.Builder peers;
    private readonly IdDictionary<Worker>.Builder workers;
    private readonly ImmutableSortedDictionary<ulong, AbsentWorker>.Builder absent;
    private readonly ImmutableSortedDictionary<string, ulong>.Builder workerIds;
    private readonly ImmutableSortedDictionary<ulong, Reranker>.Builder rerankers;
    private readonly ImmutableSortedDictionary<string, ulong>.Builder rerankerIds;
    private readonly IdDictionary<Shard>.Builder shards;
    private readonly ImmutableSortedDictionary<string, Collection>.Builder collections;
    private readonly ImmutableSortedDictionary<string, IdempotencyRecord>.Builder keys;
    private readonly ImmutableSortedDictionary<ulong, ShardReshape>.Builder reshapes;
    private readonly List<string> keysInOrder = [];
    private readonly List<HistoryEntry> history = [];
    private readonly List<ulong> moving = [];
    private readonly List<ulong> misreplicated = [];
    private readonly List<ulong> leaderless = [];
    private ImmutableSortedSet<ulong> searchOnlyWorkerIds = [];
    private SnapshotTotals? totals;
    private IncomingBackup? incoming;

    public SnapshotBuilder()
    {
        peers = empty.Peers.ToBuilder();
        workers = empty.Workers.ToBuilder();
        absent = empty.AbsentWorkers.ToBuilder();
        workerIds = empty.WorkerIdsByRaftAddress.ToBuilder();
        rerankers = empty.Rerankers.ToBuilder();
        rerankerIds = empty.RerankerIdsByGrpcAddress.ToBuilder();
        shards = empty.Shards.ToBuilder();
        collections = empty.Collections.ToBuilder();
        keys = empty.Idempotency.ByKey.ToBuilder();
        reshapes = empty.Reshapes.ToBuilder();
    }

    /// <summary>Adds a line.</summary>
    /// <exception cref="ArgumentException">
    /// The line is empty, repeats an id, or refers to something that no earlier line contains.
    /// </exception>
    public void Add(SnapshotLine line)
    {
        switch (line)
        {
            case { Totals: { } totalsLine } when totals is null:
                (totals, incoming) = (totalsLine, totalsLine.Incoming);
                break;
            case { SettingsRevision: { } revision }:
                settingsHistory.Add(revision);
                break;
            case { Peer: { } peer }:
                peers.Add(peer.NodeId, peer);
                break;
            case { Worker: { } worker }:
                workers.Add(worker.Id, worker);
                AddAddress(worker);
                searchOnlyWorkerIds = worker.IsSearchOnly && !worker.IsRetired ? searchOnlyWorkerIds.Add(worker.Id) : searchOnlyWorkerIds;
                break;
            case { Absent: { } absentWorker }:
                absent.Add(absentWorker.Worker.Id, absentWorker);
                AddAddress(absentWorker.Worker);
                break;
            case { Reranker: { } reranker }:
                rerankers.Add(reranker.Id, reranker);
                rerankerIds.Add(reranker.GrpcAddress, reranker.Id);
                break;
            case { Shard: { } shard }:
                Add(shard);
                break;
            case { Reshape: { } reshape }:
                reshapes.Add(reshape.Id, reshape);
                break;
            case { Collection: { } collection }:
                Add(collection);
                break;
            case { Idempotency: { } record }:
                keys.Add(record.Key, new IdempotencyRecord(record.RequestDigest, record.Outcome, record.UnixMs));
                keysInOrder.Add(record.Key);
                break;
            case { History: { } entry }:
                history.Add(entry);
                break;
            case { RestorePart: { } part } when incoming is not null:
                incoming = incoming.With(part.Data);
                break;
            default:
                throw new ArgumentException("its content is not expected at this position");
        }
    }

    /// <summary>Creates the state.</summary>
    /// <exception cref="ArgumentException">A line is missing.</exception>
    public PlacementSnapshot Build()
    {
        var totalsLine = totals ?? throw new ArgumentException("the line with the totals is missing");
        return empty with
        {
            AppliedIndex = totalsLine.AppliedIndex,
            FeatureLevel = totalsLine.FeatureLevel ?? FeatureLevels.First,
            Revision = totalsLine.Revision,
            ClockUnixMs = totalsLine.ClockUnixMs,
            NextWorkerId = totalsLine.NextWorkerId,
            NextShardId = totalsLine.NextShardId,
            NextRerankerId = totalsLine.NextRerankerId,
            AssignmentsEpoch = totalsLine.AssignmentsEpoch,
            Identity = totalsLine.Identity,
            Settings = totalsLine.Settings,
            SettingsHistory = settingsHistory.ToImmutable(),
            Pauses = totalsLine.Pauses,
            Freeze = totalsLine.Freeze,
            SkippedShardIds = totalsLine.SkippedShardIds,
            StrangerIds = totalsLine.StrangerIds,
            Incoming = incoming,
            Peers = peers.ToImmutable(),
            Workers = workers.ToImmutable(),
            AbsentWorkers = absent.ToImmutable(),
            WorkerIdsByRaftAddress = workerIds.ToImmutable(),
            Rerankers = rerankers.ToImmutable(),
            RerankerIdsByGrpcAddress = rerankerIds.ToImmutable(),
            History = HistoryLedger.Of(history),
            SearchOnlyWorkerIds = searchOnlyWorkerIds,
            Shards = shards.ToImmutable(),
            MovingShards = ImmutableSortedSet.CreateRange(moving),
            MisreplicatedShards = ImmutableSortedSet.CreateRange(misreplicated),
            UnledShards = ImmutableSortedSet.CreateRange(leaderless),
            Reshapes = reshapes.ToImmutable(),
            Collections = collections.ToImmutable(),
            Idempotency = new IdempotencyLedger
            {
                ByKey = keys.ToImmutable(),
                InOrder = ImmutableQueue.CreateRange(keysInOrder),
            },
        };
    }

    private void AddAddress(Worker worker)
    {
        if (!worker.IsRetired)
        {
            workerIds.Add(worker.RaftAddress, worker.Id);
        }
    }

    private void Add(Shard shard)
    {
        shards.Add(shard.Id, shard);
        if (shard.IsMoving)
        {
            moving.Add(shard.Id);
        }

        if (HostIndex.IsMisreplicated(shard))
        {
            misreplicated.Add(shard.Id);
        }

        if (HostIndex.HasNeverHadLeader(shard))
        {
            leaderless.Add(shard.Id);
        }
    }

    private void Add(SnapshotCollection collection) =>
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
            Routes = RouteTable.Create(collection.ShardIds.Select(id => (id, RangeOf(id)))),
        });

    private KeyRange RangeOf(ulong shardId) => shards.GetValueOrDefault(shardId) is { } shard
        ? shard.Range
        : throw new ArgumentException($"the collection refers to shard {shardId}, which no earlier line defines");
}
