using System.Threading.Channels;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Keeps DotNext's members in sync with the newest saved member list.</summary>
/// <remarks>
/// To <em>sync</em> is to make DotNext's members match the saved list. To <em>adopt</em> a list is to save it and then
/// sync. The fields <see cref="savedMemberList"/>, <see cref="local"/> and <see cref="log"/> are in RaftEngine.cs.
/// </remarks>
internal sealed partial class RaftEngine
{
    // SyncMembersAsync adds requests. The loop completes them one at a time.
    private readonly Channel<TaskCompletionSource> memberSyncRequests = Channel.CreateUnbounded<TaskCompletionSource>();
    private Task memberSyncLoop = Task.CompletedTask;

    // The member list version at which this node learned of its removal. Only RecordRemoval writes it.
    private long removedInVersion = MemberListStore.NoVersion;

    /// <summary>
    /// Whether this node has learned that it was removed, and has received no newer member list since.
    /// </summary>
    public bool WasRemoved
    {
        get
        {
            var version = Volatile.Read(ref removedInVersion);
            return version != MemberListStore.NoVersion && version == savedMemberList.Current.Version;
        }
    }

    /// <summary>Makes Raft use the newest saved member list. The task completes when that is done.</summary>
    public Task SyncMembersAsync()
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!memberSyncRequests.Writer.TryWrite(completion))
        {
            // The engine is stopping and has closed the channel.
            return Task.CompletedTask;
        }

        return completion.Task;
    }

    /// <summary>
    /// Adopts a member list that another node has saved, if it is newer than this node's. This is safe because
    /// nodes save only committed lists.
    /// </summary>
    public async Task AdoptNewerMemberListAsync(MemberConfiguration list, long version)
    {
        var wasNewer = await savedMemberList.SaveConfigurationAsync(list, version, LifecycleToken);
        if (wasNewer)
        {
            await SyncMembersAsync();
        }
    }

    /// <summary>Records that this node is no longer a member.</summary>
    /// <param name="version">The member list version at which the removal was detected; a newer list may contain the node again.</param>
    public void RecordRemoval(long version)
    {
        if (Volatile.Read(ref removedInVersion) >= version)
        {
            return;
        }

        // Two threads may record the same removal at once. Only the first logs it.
        var previousVersion = Interlocked.Exchange(ref removedInVersion, version);
        if (previousVersion != version)
        {
            ConsensusLog.Removed(Logger, local.Identity.NodeId);
        }
    }

    // Runs for an append that carries a new member list. A leader writes a new list only once the previous list is
    // committed. This node must use the previous list for quorums before it acknowledges the append, so it adopts the
    // previous list without waiting for the state machine.
    private async ValueTask<Result<ReplicationStatus>> AdoptPreviousListAfterAsync(
        ValueTask<Result<ReplicationStatus>> appendTask)
    {
        var result = await appendTask;
        await AdoptCommittedListAsync(LifecycleToken);
        return result;
    }

    // Adopts the newest list among the unapplied entries that is known to be committed, if there is one.
    private async Task AdoptCommittedListAsync(CancellationToken cancellationToken)
    {
        await UnappliedMemberLists.SaveCommittedAsync(log, savedMemberList, cancellationToken);
        await SyncMembersAsync();
    }

    // Syncs once, and from then on whenever a list is saved.
    private async Task StartMemberSyncAsync(CancellationToken cancellationToken)
    {
        IRaftCluster.SetConfigurationStorage(AuditTrail, savedMemberList);
        await SyncMembersNowAsync(savedMemberList.Current, cancellationToken);
        savedMemberList.ConfigurationChanged += OnMemberListSavedAsync;
        memberSyncLoop = RunMemberSyncLoopAsync();
    }

    // The loop ends once it has completed the requests that are already queued.
    private void StopMemberSyncRequests()
    {
        savedMemberList.ConfigurationChanged -= OnMemberListSavedAsync;
        _ = memberSyncRequests.Writer.TryComplete();
    }

    // Requests the sync without waiting for it, because this handler runs while the log applies entries. The sync needs
    // Raft's lock, and an append may hold that lock while it waits for the log, so waiting could deadlock.
    private ValueTask OnMemberListSavedAsync(
        IClusterConfiguration<PeerIdentity> configuration, CancellationToken cancellationToken)
    {
        _ = SyncMembersAsync();
        return ValueTask.CompletedTask;
    }

    private async Task RunMemberSyncLoopAsync()
    {
        await foreach (var completion in memberSyncRequests.Reader.ReadAllAsync())
        {
            try
            {
                await SyncMembersNowAsync(savedMemberList.Current, LifecycleToken);
                _ = completion.TrySetResult();
            }
            catch (OperationCanceledException)
            {
                _ = completion.TrySetCanceled();
            }
#pragma warning disable CA1031 // The waiting caller gets the exception, and the loop must go on with the next list.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                // Log that Raft could not apply the new member list.
                ConsensusLog.MembersNotFollowed(Logger, failure, savedMemberList.Current.Version);
                _ = completion.TrySetException(failure);
            }
        }
    }

    private async Task SyncMembersNowAsync(MemberConfiguration list, CancellationToken cancellationToken)
    {
        // This node remembers the new address of a member that has moved, until the list changes for that member.
        local.ForgetOutdatedAddresses(list);
        var wasMember = TryGetMember(local.Identity.MemberId) is not null;
        await ReplaceDotNextMembersAsync(list, cancellationToken);

        var hasEvenSize = list.Count > 0 && list.Count % 2 == 0;
        if (hasEvenSize)
        {
            // Warn that the cluster should have an odd number of members.
            ConsensusLog.OddSize(Logger, list.Count);
        }

        var isMember = list.SortedMembers.Any(member => member.MemberId == local.Identity.MemberId);
        if (wasMember && !isMember)
        {
            RecordRemoval(list.Version);
        }
    }

    private async Task ReplaceDotNextMembersAsync(MemberConfiguration list, CancellationToken cancellationToken)
    {
        await using var dotNextChange = await ChangeConfigurationAsync(cancellationToken);

        // WithCurrentAddress gives each member the address at which it runs now.
        var listedMembers = list.SortedMembers.Select(local.WithCurrentAddress).ToDictionary(member => member.MemberId);
        var keptIds = new HashSet<ClusterMemberId>();
        foreach (var (id, member) in dotNextChange.Members)
        {
            if (CanKeep(member, listedMembers.GetValueOrDefault(id)))
            {
                _ = keptIds.Add(id);
            }
            else
            {
                // Tell both our own member object and DotNext.
                member.MarkAsRemoved();
                dotNextChange.MarkAsRemoved(member);
            }
        }

        var membersToAdd = listedMembers.Values.Where(identity => !keptIds.Contains(identity.MemberId));
        foreach (var identity in membersToAdd)
        {
            dotNextChange.MarkAsAdded(createMember(this, identity));
        }
    }

    private static bool CanKeep(PeerMember member, PeerIdentity? listedIdentity)
    {
        if (listedIdentity is null)
        {
            return false;
        }

        // The identity includes the address. A peer that has moved is removed and added again, to get a new connection.
        var needsNewConnection = member.IsRemote && member.Identity != listedIdentity;
        return !needsNewConnection;
    }
}
