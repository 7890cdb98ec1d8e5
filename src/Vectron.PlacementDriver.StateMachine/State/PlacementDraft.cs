using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// The mutable state that the commands of one log entry work on. Its methods keep the indexes, the revision and the
/// assignments epoch consistent.
/// </summary>
/// <remarks>
/// This file reads and stores records, and notes what has changed. After each command, <see cref="EndCommand"/> in
/// PlacementDraft.Revisions.cs turns those notes into new revisions.
/// </remarks>
internal sealed partial class PlacementDraft : IPlacementState
{
    private const int MaxReservedIds = 1_000;

    private readonly PlacementSnapshot initial;
    private readonly ImmutableSortedDictionary<ulong, Peer>.Builder peers;
    private IdDictionary<Worker>.Builder workers;
    private ImmutableSortedDictionary<ulong, AbsentWorker>.Builder absentWorkers;
    private ImmutableSortedDictionary<string, ulong>.Builder workerIdsByRaftAddress;
    private ImmutableSortedDictionary<ulong, Reranker>.Builder rerankers;
    private ImmutableSortedDictionary<string, ulong>.Builder rerankerIdsByGrpcAddress;
    private ImmutableSortedDictionary<string, Collection>.Builder collections;
    private IdDictionary<Shard>.Builder shards;
    private HostIndex hostIndex;

    // The collections that any command of the log entry stored or removed. Only these are compared for changes.
    private readonly SortedSet<string> touchedCollections = new(StringComparer.Ordinal);

    // The workers whose assignment lists the current command changed. EndCommand gives those lists a new revision.
    private readonly SortedSet<ulong> workersWithChangedLists = [];

    // The workers that had an event in the current command. EndCommand stores that, so no later Put can undo it.
    private ImmutableSortedSet<ulong> workersWithEvents = [];

    // Whether the current command changed anything. EndCommand then raises the revision.
    private bool hasChanges;

    // Whether workers must act on the current command's changes. EndCommand then raises the assignments epoch.
    private bool shouldRaiseAssignmentsEpoch;

    // Whether EndCommand must also give the lists of all search-only workers a new revision.
    private bool shouldUpdateSearchOnlyWorkers;

    public PlacementDraft(PlacementSnapshot initial, long unixMs)
    {
        this.initial = initial;
        ClockUnixMs = Math.Max(initial.ClockUnixMs, unixMs);
        AssignmentsEpoch = initial.AssignmentsEpoch;
        Identity = initial.Identity;
        Freeze = initial.Freeze;
        IncomingBackup = initial.IncomingBackup;
        Idempotency = new IdempotencyDraft(initial.Idempotency);
        FeatureLevel = initial.FeatureLevel;
        peers = initial.Peers.ToBuilder();
        Load(initial);
    }

    /// <summary>The time at which the commands are applied.</summary>
    public long ClockUnixMs { get; private set; }

    public IdempotencyDraft Idempotency { get; }

    /// <summary>Who asked for the current command. See <see cref="Proposal.By"/>.</summary>
    public string? Caller { get; set; }

    /// <inheritdoc/>
    public int FeatureLevel { get; private set; }

    /// <summary>The identity of the cluster; null until its first command has been applied.</summary>
    public ClusterIdentity? Identity { get; private set; }

    public ClusterSettings Settings { get; private set; }

    public ImmutableList<SettingsRevision> SettingsHistory { get; private set; }

    public ImmutableSortedSet<ulong> SearchOnlyWorkerIds { get; private set; }

    public ulong NextWorkerId { get; private set; }

    public ulong NextShardId { get; private set; }

    public ulong NextRerankerId { get; private set; }

    public ImmutableArray<SchedulingPause> Pauses { get; private set; }

    public ImmutableSortedDictionary<ulong, ShardReshape> Reshapes { get; private set; }

    public ListSizes ListSizes { get; private set; }

    public AssignmentBytes AssignmentBytes => hostIndex.AssignmentBytes;

    public int WorkerCount => workers.Count;

    public int RerankerCount => rerankers.Count;

    public int CollectionCount => collections.Count;

    public int ShardCount => shards.Count;

    /// <summary>A copy of the current shard ids, so that a caller can change shards while enumerating.</summary>
    public ImmutableArray<ulong> ShardIds => [.. shards.Keys];

    public IEnumerable<Shard> AllShards => shards.Values;

    public IEnumerable<Worker> AllWorkers => workers.Values;

    public IEnumerable<AbsentWorker> AllAbsentWorkers => absentWorkers.Values;

    public IEnumerable<Collection> AllCollections => collections.Values;

    public IEnumerable<string> CollectionNames => collections.Keys;

    /// <inheritdoc cref="HostIndex.MisreplicatedShards"/>
    public ImmutableSortedSet<ulong> MisreplicatedShards => hostIndex.MisreplicatedShards;

    public ImmutableSortedSet<ulong> MovingShards => hostIndex.MovingShards;

    /// <summary>The ids of the active shards that have never had a leader.</summary>
    public ImmutableSortedSet<ulong> NeverLedShards => hostIndex.NeverLedShards;

    /// <summary>The revision of the last command that changed something.</summary>
    public long CurrentRevision { get; private set; }

    /// <summary>The revision that the current command gets if it changes something.</summary>
    public long NextRevision => CurrentRevision + 1;

    private ulong AssignmentsEpoch { get; set; }

    public Peer? FindPeer(ulong nodeId) => peers.GetValueOrDefault(nodeId);

    public Worker? FindWorker(ulong id) => workers.GetValueOrDefault(id);

    public AbsentWorker? FindAbsentWorker(ulong id) => absentWorkers.GetValueOrDefault(id);

    public string? FindRaftAddress(ulong workerId) =>
        (FindWorker(workerId) ?? FindAbsentWorker(workerId)?.Worker)?.RaftAddress;

    public long GetSearchOnlyListBytes() => AssignmentBytes.OfSearchOnly;

    public long GetListBytes(ulong workerId) => AssignmentBytes.ByWorker.GetValueOrDefault(workerId);

    /// <summary>Finds the worker, listed or absent, that owns a Raft address.</summary>
    public Worker? FindByRaftAddress(string raftAddress)
    {
        if (!workerIdsByRaftAddress.TryGetValue(raftAddress, out var id))
        {
            return null;
        }

        return FindWorker(id) ?? absentWorkers[id].Worker;
    }

    /// <summary>Finds the retired worker that had this Raft address and data disk. Scans all workers.</summary>
    public Worker? FindRetiredWorker(string raftAddress, string dataIncarnation)
    {
        // A retired worker may still be listed: it becomes absent only after its last replica is gone.
        var unlistedWorkers = absentWorkers.Values.Select(absent => absent.Worker);
        var knownWorkers = workers.Values.Concat(unlistedWorkers);
        return knownWorkers.FirstOrDefault(worker =>
            worker.IsRetired && worker.RaftAddress == raftAddress && worker.DataIncarnation == dataIncarnation);
    }

    public Reranker? FindReranker(ulong id) => rerankers.GetValueOrDefault(id);

    public Reranker? FindReranker(string grpcAddress) =>
        rerankerIdsByGrpcAddress.TryGetValue(grpcAddress, out var id) ? rerankers[id] : null;

    public Collection? FindCollection(string name) => collections.GetValueOrDefault(name);

    public Shard? FindShard(ulong id) => shards.GetValueOrDefault(id);

    public void SetCluster(ClusterIdentity? identity, ClusterSettings settings)
    {
        Identity = identity;
        Settings = settings;
        hasChanges = true;
    }

    /// <summary>Changes settings and records the change.</summary>
    /// <returns>The revision of the change.</returns>
    public long ChangeSettings(ClusterSettings settings, ImmutableArray<SettingChange> changes, string changedBy)
    {
        Settings = settings;
        hasChanges = true;
        if (SettingsHistory.Count >= UpdateSettings.MaxHistoryEntries)
        {
            SettingsHistory = SettingsHistory.RemoveAt(0);
        }

        SettingsHistory = SettingsHistory.Add(new SettingsRevision(NextRevision, ClockUnixMs, changedBy, changes));
        AddLastingEntry(SettingsHistory[^1].ToHistoryEntry());
        return NextRevision;
    }

    /// <summary>Raises the feature level. This may change which replicas the search-only workers copy from.</summary>
    public void RaiseFeatureLevel(int level)
    {
        FeatureLevel = level;
        hasChanges = true;
        shouldUpdateSearchOnlyWorkers = true;
    }

    public void Put(Peer peer)
    {
        peers[peer.NodeId] = peer;
        hasChanges = true;
    }

    /// <summary>Stores a listed worker whose id, addresses and capabilities are unchanged.</summary>
    public void Put(Worker worker)
    {
        ListSizes = ListSizes.Replace(FindWorker(worker.Id), worker);
        workers[worker.Id] = worker;
        hasChanges = true;
    }

    /// <summary>
    /// Stores a worker and updates the indexes. Use this instead of Put if the worker was absent, or if its id,
    /// addresses or capabilities are new.
    /// </summary>
    public void PutAndIndex(Worker worker)
    {
        Put(worker);
        absentWorkers.Remove(worker.Id);
        workerIdsByRaftAddress[worker.RaftAddress] = worker.Id;
        SearchOnlyWorkerIds = worker.IsSearchOnly
            ? SearchOnlyWorkerIds.Add(worker.Id)
            : SearchOnlyWorkerIds.Remove(worker.Id);
    }

    /// <summary>
    /// Stores a worker as absent, so that it is no longer listed. The worker keeps its id. It also keeps its Raft
    /// address, unless the caller uses <see cref="ReleaseAddress"/>, as it does for a retired worker.
    /// </summary>
    public void PutAbsent(AbsentWorker absent)
    {
        absentWorkers[absent.Worker.Id] = absent;
        ListSizes = ListSizes.Replace(FindWorker(absent.Worker.Id), after: null);
        workers.Remove(absent.Worker.Id);
        SearchOnlyWorkerIds = SearchOnlyWorkerIds.Remove(absent.Worker.Id);
        hasChanges = true;
    }

    /// <summary>Releases a Raft address, so that no worker owns it.</summary>
    public void ReleaseAddress(string raftAddress) => hasChanges |= workerIdsByRaftAddress.Remove(raftAddress);

    public ulong AllocateWorkerId()
    {
        var reservedIds = ReservedWorkerIds ?? [];
        while (reservedIds.Contains(NextWorkerId))
        {
            NextWorkerId++;
        }

        return NextWorkerId++;
    }

    /// <summary>
    /// Reserves an id that an unregistered worker is using, so that the driver never assigns that id. The number of
    /// reserved ids is limited.
    /// </summary>
    public void ReserveUnregisteredId(ulong id)
    {
        var reservedIds = ReservedWorkerIds ?? [];
        var couldBeAssigned = id >= NextWorkerId;
        var hasRoom = reservedIds.Length < MaxReservedIds;
        if (couldBeAssigned && hasRoom && !reservedIds.Contains(id))
        {
            ReservedWorkerIds = [.. reservedIds.Append(id).Order()];
            hasChanges = true;
        }
    }

    public ulong AllocateRerankerId() => NextRerankerId++;

    public void Put(Reranker reranker)
    {
        ListSizes = ListSizes.Replace(FindReranker(reranker.Id), reranker);
        rerankers[reranker.Id] = reranker;
        rerankerIdsByGrpcAddress[reranker.GrpcAddress] = reranker.Id;
        hasChanges = true;
    }

    public void RemoveReranker(Reranker reranker)
    {
        ListSizes = ListSizes.Replace(FindReranker(reranker.Id), after: null);
        rerankers.Remove(reranker.Id);
        rerankerIdsByGrpcAddress.Remove(reranker.GrpcAddress);
        hasChanges = true;
    }

    public void SetPauses(ImmutableArray<SchedulingPause> pauses)
    {
        Pauses = pauses;
        hasChanges = true;
    }

    /// <summary>Converts a message to the form in which it is stored at the cluster's feature level.</summary>
    public CodedMessage ToStoredForm(CodedMessage message) => message.ToFeatureLevel(FeatureLevel);

    /// <summary>Gives out a shard id. The command must say so in <see cref="Command.MayCreateShards"/>.</summary>
    public ulong AllocateShardId()
    {
        // Splits and replaced shards need this as much as new collections do.
        Restoring.NewerBackupIds.SkipIfRecorded(this);
        Restoring.RestartSkipRule.SkipIfDue(this);
        return NextShardId++;
    }

    public void Put(Collection collection)
    {
        if (!collections.ContainsKey(collection.Name))
        {
            ListSizes = ListSizes.AddCollection(collection.Name);
        }

        collections[collection.Name] = collection;
        touchedCollections.Add(collection.Name);
        hasChanges = true;
    }

    /// <summary>Stores a shard and updates the index of which workers host which shards.</summary>
    public void Put(Shard shard)
    {
        var before = FindShard(shard.Id);
        shards[shard.Id] = shard;
        hasChanges = true;
        if (before is not null)
        {
            NoteChangedCopySource(before, shard);
        }

        hostIndex.Update(shard.Id, before, shard);
    }

    /// <summary>Stores the shards of a new collection. This is much faster than storing them one by one.</summary>
    public void PutNew(Shard[] newShards)
    {
        foreach (var shard in newShards)
        {
            shards[shard.Id] = shard;
        }

        hasChanges = true;
        hostIndex.AddNew(newShards);
    }

    // The lists of search-only workers name each shard's copy source: the replica to copy from, usually the leader.
    private void NoteChangedCopySource(Shard before, Shard after)
    {
        if (before.LeaderId != after.LeaderId)
        {
            // A caller that changes the leader marks the lists as changed itself.
            return;
        }

        var oldSourceId = this.CopyRules.FindSearchCopySource(this, before);
        var newSourceId = this.CopyRules.FindSearchCopySource(this, after);
        shouldUpdateSearchOnlyWorkers |= oldSourceId != newSourceId;
    }

    public void Put(ShardReshape reshape)
    {
        Reshapes = Reshapes.SetItem(reshape.Id, reshape);
        hasChanges = true;
    }

    public void RemoveReshape(ulong id)
    {
        Reshapes = Reshapes.Remove(id);
        hasChanges = true;
    }

    public void RemoveCollection(string name)
    {
        if (collections.Remove(name))
        {
            ListSizes = ListSizes.RemoveCollection(name);
            hasChanges = true;
        }

        touchedCollections.Add(name);
    }

    /// <summary>Removes a shard from the state and from its hosts.</summary>
    public void RemoveShard(Shard shard)
    {
        hasChanges |= shards.Remove(shard.Id);
        hostIndex.Update(shard.Id, before: shard, after: null);
    }
}
