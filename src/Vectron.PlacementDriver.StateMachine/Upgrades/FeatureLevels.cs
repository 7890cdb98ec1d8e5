namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>
/// The feature level is a number in the replicated state that says which features all nodes of a cluster support.
/// A feature is a new command, a new persisted property, or a change to the state machine's behavior. Each feature
/// takes effect at a certain level, so that all nodes switch at the same log entry.
/// </summary>
/// <remarks>
/// <para>
/// The leader raises the level with <see cref="RaiseFeatureLevel"/> once every node supports the next level. Until
/// then, no feature of the new level may appear in log entries, snapshots, forwarded proposals or outcomes, because
/// older nodes reject unknown properties. The level is also the format version of these documents, so an older node
/// that encounters a newer document stops with a clear message.
/// </para>
/// <para>
/// To add a feature, define a constant here that is one higher than the newest released level, and guard the code with
/// <c>state.FeatureLevel >= FeatureLevels.Name</c>. <c>docs/development/changing-decisions.md</c> shows each step.
/// </para>
/// </remarks>
public static class FeatureLevels
{
    /// <summary>The level of the first release (commit 646f625). Every new cluster starts at this level.</summary>
    public const int First = 1;

    /// <summary>
    /// A message is stored as a code plus arguments, not as text. Messages are excluded from the state hash.
    /// </summary>
    public const int CodedMessages = 2;

    /// <summary>The rejection of an invalid command is not stored under its idempotency key.</summary>
    internal const int UnstoredInvalidCommands = 2;

    /// <summary>
    /// A replica that may hold the only complete copy is replaced only by a replica that is proven complete.
    /// </summary>
    public const int CompleteCopies = 2;

    /// <summary>
    /// A removed member's id cannot rejoin a shard's group, but a new worker at the same address can.
    /// </summary>
    public const int FormerMembersById = 2;

    /// <summary>
    /// A heartbeat that shows a newer state freezes the cluster only if a second worker confirms it, or if there is no
    /// other worker. During a freeze, a worker that is not a known member of a shard may claim to lead it. The driver
    /// adopts that worker's member list only after a known replica has confirmed the claim.
    /// </summary>
    public const int ConfirmedFreezes = 2;

    /// <summary>
    /// When all of a worker's shards are deleted at once, one of them stays in the worker's assignment list, because
    /// workers ignore an empty list.
    /// </summary>
    public const int NonEmptyAssignmentLists = 2;

    /// <summary>Routes and placement avoid replicas that are unresponsive although their workers send heartbeats.</summary>
    public const int HungReplicas = 2;

    /// <summary>No worker gets so many shards that its assignment list exceeds the gRPC message size limit.</summary>
    public const int AssignmentListSizeLimit = 2;

    /// <summary>Heartbeats that change only timestamps and loads need no log entry of their own.</summary>
    public const int SteadyHeartbeats = 2;

    /// <summary>Snapshots omit any shard or worker property that still has its initial value.</summary>
    public const int CompactSnapshots = 2;

    /// <summary>The removal of a surplus replica is cancelled if the replication factor is raised again.</summary>
    public const int CancelUnneededRemovals = 2;

    /// <summary>If a worker repeatedly fails to start a shard, the shard records only the last attempt.</summary>
    public const int DeduplicatedFormerHosts = 2;

    /// <summary>
    /// An initial member counts as dead if its worker is alive but does not start the shard for a long time.
    /// </summary>
    public const int InitialMemberStartDeadline = 2;

    /// <summary>A worker's replicas are replaced if it keeps restarting without running them.</summary>
    public const int FailingWorkers = 2;

    /// <summary>A worker in maintenance keeps its replicas even if it sends heartbeats without running them.</summary>
    public const int RetainReplicasInMaintenance = 2;

    /// <summary>
    /// A restored backup may show a split or merge as in progress, although the workers have since finished it. When
    /// the freeze ends, the driver records that split or merge as completed.
    /// </summary>
    public const int CompletedReshapes = 2;

    /// <summary>A scrub can mark replicas that lack vectors, and an operator can confirm the copies of one worker.</summary>
    public const int MarkedCopies = 3;

    /// <summary>
    /// Workers that send only the fields of the original specification are recognized. Their replicas count as running,
    /// and never move.
    /// </summary>
    public const int BasicWorkers = 3;

    /// <summary>Balancing may use a shard's last spare worker. A spare worker was never a member of the shard.</summary>
    public const int LastSpareWorker = 3;

    /// <summary>An implausibly small memory size is treated as not reported.</summary>
    public const int IgnoreImplausibleMemory = 3;

    /// <summary>A worker whose maintenance has ended returns to the routes with its next heartbeat.</summary>
    public const int ReturnFromMaintenance = 3;

    /// <summary>A collection can be created with its own shard count, replication factor and rules, and be protected from deletion.</summary>
    public const int CollectionOptions = 3;

    /// <summary>An operator can move a replica or cancel a move.</summary>
    public const int ManualMoves = 3;

    /// <summary>
    /// Replicas move off full disks and out of crowded zones and racks. A replica moves only to a worker that has
    /// enough disk space for it.
    /// </summary>
    public const int PlacementFixes = 3;

    /// <summary>Repairs are delayed after a shard regains its majority, and workers that keep restarting get no new replicas.</summary>
    public const int ReturningWorkers = 3;

    /// <summary>
    /// The removal of a replica relies only on copies that are proven complete. A short Raft log does not count as
    /// proof that a new replica is complete.
    /// </summary>
    public const int ProvenRemovals = 4;

    /// <summary>A worker that has probably crashed is suspect, and ranks lower in routes until its next heartbeat.</summary>
    public const int SuspectWorkers = 4;

    /// <summary>Scrubs are recorded, and routes avoid replicas with a poor index.</summary>
    public const int ScrubRecords = 4;

    /// <summary>A search-only worker is in a route only while its copy can be complete.</summary>
    public const int SearchCopies = 4;

    /// <summary>Each collection is spread over its workers. A worker of unknown size gets an estimated capacity.</summary>
    public const int CollectionSpread = 4;

    /// <summary>
    /// Balancing leaves room for repairs under every limit on concurrent moves. Stalled moves do not block repairs.
    /// </summary>
    public const int RepairsFirst = 4;

    /// <summary>
    /// The state records when a worker joined or changed its location or size, so that planners can delay moves. It
    /// also records which replicas an operator placed, so that planners leave them alone. A move is cancelled if it is
    /// no longer needed.
    /// </summary>
    public const int PatientPlanning = 4;

    /// <summary>
    /// A new collection avoids suspect workers, uses workers in maintenance rather than start with too few replicas, and
    /// never grows from one voter to two by itself.
    /// </summary>
    public const int FirstPlacement = 5;

    /// <summary>
    /// A deleted shard leaves a worker's assignment list as soon as that worker has released it. If a worker misses the
    /// deletion, the state records the folder that stays on the worker's disk.
    /// </summary>
    public const int PromptDeletion = 5;

    /// <summary>
    /// Under the limit on moves per shard leader, a balancing move can start once an earlier move has added its
    /// replica. Balancing no longer leaves room under this limit, because repairs and drains get extra slots.
    /// </summary>
    public const int ExtraLeaderSlots = 5;

    /// <summary>A scrub records when it began, which copies it compared, and how they differed. It can mark a copy as stale.</summary>
    public const int ContinuousScrubs = 5;

    /// <summary>
    /// The state stores at most one reason to distrust each copy. After a replication factor is lowered, the removal of
    /// surplus replicas waits for a scrub.
    /// </summary>
    public const int CopyReasons = 5;

    /// <summary>
    /// Membership changes count only the replicas that take part in their group, and the state records since when a member
    /// has named no leader. A move's source leaves the routes before it leaves the group.
    /// </summary>
    public const int Participation = 5;

    /// <summary>The first location and size that an imported worker reports do not count as a change.</summary>
    public const int ImportedWorkers = 5;

    /// <summary>A scrub can record that all copies of a written shard are empty.</summary>
    public const int EmptiedShards = 6;

    /// <summary>
    /// When an operator confirms a worker's copies, what earlier scrubs read from that worker is ignored, even if a
    /// scrub's result is already on its way to the log.
    /// </summary>
    public const int OutdatedScrubs = 6;

    /// <summary>During the freeze after a restore, routes carry the epochs that the workers hold.</summary>
    public const int RestoredRoutes = 6;

    /// <summary>Vectron's default location names, such as "default-zone", count as no location.</summary>
    public const int DefaultLocations = 7;

    /// <summary>Rerankers that have registered with an empty cluster prevent neither a restore nor an import.</summary>
    public const int EarlyRerankers = 7;

    /// <summary>The state records which replicas are far behind their group, so that routes can avoid them.</summary>
    public const int LaggingReplicas = 8;

    /// <summary>The state records since when a worker has run a shard at a lower epoch than its list has.</summary>
    public const int IgnoredLists = 8;

    /// <summary>When a freeze ends, ids and the assignments epoch avoid the values of an earlier restore.</summary>
    internal const int RepeatedRestores = 8;

    /// <summary>An imported shard may have more replicas than its factor, if the old driver added them later.</summary>
    public const int ImportedExtras = 8;

    /// <summary>Of a shard's surplus replicas, those that lacked vectors in a scrub are removed first.</summary>
    public const int LackingCopiesFirst = 8;

    /// <summary>The state records the replicas that their group has removed without this driver's order.</summary>
    public const int RemovedReplicas = 8;

    /// <summary>
    /// A new cluster records the signs that it has taken the place of a lost state, and then skips that state's ids.
    /// </summary>
    internal const int LostStates = 9;

    /// <summary>A freeze that an operator declares has a reason of its own, instead of that of a restore.</summary>
    internal const int DeclaredFreezes = 9;

    /// <summary>A snapshot counts as full only if the leader that sends it reports an applied index.</summary>
    internal const int IndexedSnapshots = 10;

    /// <summary>The state records that a worker with written replicas has stopped announcing <c>has_data</c>.</summary>
    internal const int MissingData = 10;

    /// <summary>Workers with hung replicas get a new shard if it would otherwise have too few replicas.</summary>
    internal const int ImpairedFallbacks = 10;

    /// <summary>
    /// A used disk at a known address is a sign of a lost state, and so are two unknown workers on the first day. The
    /// cluster's own retired disk is none. Old workers neither disturb new ones with their ids, nor get a high epoch.
    /// </summary>
    internal const int RefinedLostStates = 10;

    /// <summary>A worker that runs this cluster's shards stays alive, even if it also runs a lost state's.</summary>
    internal const int KnownWorkersStay = 11;

    /// <summary>A leader's heartbeat that predates the shard's first write does not count as a lost index.</summary>
    internal const int RepeatedHeartbeats = 11;

    /// <summary>A scrub can prove a move's target without reading the move's dead source.</summary>
    internal const int DeadSources = 11;

    /// <summary>A move adds no member while its source has only just stopped taking part.</summary>
    internal const int OpeningSources = 11;

    /// <summary>A new cluster chooses its first shard id, and skips the ids of a backup that is ahead of it.</summary>
    internal const int DistinctShardIds = 12;

    /// <summary>A new <c>dot</c> collection needs workers that announce that distance.</summary>
    internal const int AnnouncedDot = 12;

    /// <summary>A collection is not created with too few replicas while enough workers are only absent.</summary>
    internal const int FullFirstPlacement = 12;

    /// <summary>The host of a worker's raft address is the lowest failure domain.</summary>
    internal const int HostSpread = 12;

    /// <summary>A change of a collection's placement can leave the rules that it does not name as they are.</summary>
    internal const int PartialRuleChanges = 12;

    /// <summary>A scrub's difference records how much of the holder's sample the lacking copy had.</summary>
    internal const int DifferenceShares = 12;

    /// <summary>A follower that was cut off from its group for too long has a gap, as after a restart.</summary>
    internal const int CutOffFollowers = 12;

    /// <summary>A search-only worker without <c>backfill</c> is in a route only after its copy was checked.</summary>
    internal const int CheckedSearchCopies = 12;

    /// <summary>A lower replication factor waits for a scrub, whatever the workers announce.</summary>
    internal const int ScrubbedSurplus = 12;

    /// <summary>The route grace outlasts the gateways' caches, and a move holds no slot during it.</summary>
    internal const int LongRouteGrace = 12;

    /// <summary>A running worker's disk is not declared lost by mistake, and an emptied one cannot register.</summary>
    internal const int GuardedDisks = 12;

    /// <summary>A worker can return to a shard that it has left, under a new node id.</summary>
    internal const int Rejoins = 12;

    /// <summary>The cluster keeps a list of revoked names.</summary>
    internal const int Revocations = 12;

    /// <summary>The history names who made each change, and records changes of members and moves by hand.</summary>
    internal const int HistoryActors = 12;

    /// <summary>A change that changes nothing adds nothing to the history.</summary>
    internal const int QuietRepeats = 12;

    /// <summary>New workers, rerankers and collections are refused if an answer would outgrow its clients.</summary>
    internal const int AnswerLimits = 12;

    /// <summary>What a decision needs is stored in a field, and no longer read from a message or the history.</summary>
    internal const int DecidingFields = 13;

    /// <summary>After a restore, no worker gets a new node id until the shard's leader agrees with the state.</summary>
    internal const int VerifiedGroups = 13;

    /// <summary>With full snapshots, the surplus replica that a move leaves behind needs no scrub.</summary>
    internal const int SurplusOfMoves = 13;

    /// <summary>A replica that was cut off gets a gap only while the other complete copies are a majority.</summary>
    internal const int MajorityGaps = 13;

    /// <summary>A copy ranks below another only if the other's share of the sample leads clearly.</summary>
    internal const int ClearShares = 13;

    /// <summary>A poor index stays on record until a search finds the id that it missed.</summary>
    internal const int MissedIds = 13;

    /// <summary>After a restart of all nodes, the cluster skips shard ids before it gives out the next one.</summary>
    internal const int RestartIdSkips = 13;

    /// <summary>A collection is not created with less than a majority of its replicas beside silent workers.</summary>
    internal const int MajorityAtCreation = 13;

    /// <summary>A worker with written replicas is refused with another disk until its own is declared lost.</summary>
    internal const int GuardedIncarnations = 13;

    /// <summary>The disk of a worker that works with a written shard is declared lost only by force.</summary>
    internal const int WorkingDisks = 13;

    /// <summary>A damaged copy is replaced by a move, or is removed so that its shard is filled up again.</summary>
    internal const int CopyRepairs = 13;

    /// <summary>A move without a target has a goal too, by which a restarted member counts as caught up.</summary>
    internal const int RemovalGoals = 13;

    /// <summary>A move gives up a target that is draining, forbidden or lost, until its removal is sent.</summary>
    internal const int WantedTargets = 13;

    /// <summary>A draining worker that is silent outside maintenance counts as down after a minute.</summary>
    internal const int SilentDrains = 13;

    /// <summary>The limits on moves count only copies, and the new voters in each answer to a leader.</summary>
    internal const int CopyLimits = 13;

    /// <summary>A worker records the replicas that have left its full disk without freeing space.</summary>
    internal const int DiskReliefs = 13;

    /// <summary>A move's target joins without a vote, if all workers of the move support that.</summary>
    public const int Learners = 13;

    /// <summary>An assignment list is measured by a running total of its bytes, in place of an estimate.</summary>
    internal const int CountedLists = 13;

    /// <summary>Workers can be drained together, and their ids are retired once they are empty.</summary>
    internal const int Decommissions = 13;

    /// <summary>Equal vector counts prove no copy, and unequal ones at equal indexes are a finding.</summary>
    public const int ComparedCounts = 13;

    /// <summary>An operator can ask for a split. Each split needs counts, a scrub, a backup and the fan-out.</summary>
    public const int GuardedSplits = 13;

    /// <summary>A revoked name stays out until it is admitted, and an empty cluster adopts old revocations.</summary>
    public const int LastingRevocations = 13;

    /// <summary>The lowest level at which a node serves. Entries of lower levels are only replayed.</summary>
    public const int OldestServed = 12;

    /// <summary>The highest level that this program supports.</summary>
    public const int Newest = DecidingFields;
}
