using System.Threading.Channels;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Keeps DotNext's members in sync with the newest saved member list.</summary>
internal sealed partial class RaftEngine
{
    // SyncMembersAsync adds requests. The loop, ProcessMemberChangesAsync, completes them one at a time.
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
            return version != MemberListStore.NoVersion && version == members.Current.Version;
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
        var wasNewer = await members.SaveConfigurationAsync(list, version, LifecycleToken);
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

    private static bool HasMemberList(AppendEntriesRequest request)
    {
        for (var i = 0; i < request.Entries.Count; i++)
        {
            if (request.Entries[i].IsConfiguration)
            {
                return true;
            }
        }

        return false;
    }

    // Runs for an append that contains a new member list, whose arrival implies that the previous list is committed.
    // This node must use that previous list for quorums before it acknowledges the append. So it adopts the list now,
    // without waiting for the state machine to apply it.
    private async ValueTask<Result<ReplicationStatus>> AdoptListsAfterAppendAsync(ValueTask<Result<ReplicationStatus>> appendTask)
    {
        var result = await appendTask;
        await AdoptCommittedListsAsync(LifecycleToken);
        return result;
    }

    private async Task AdoptCommittedListsAsync(CancellationToken cancellationToken)
    {
        await UnappliedMemberLists.SaveCommittedAsync(log, members, cancellationToken);
        await SyncMembersAsync();
    }

    // Requests the sync without waiting for it, because this handler runs while the log applies entries. The sync needs
    // Raft's lock, and an append may hold that lock while it waits for the log, so waiting could deadlock.
    private ValueTask OnMembersChangedAsync(IClusterConfiguration<PeerIdentity> configuration, CancellationToken cancellationToken)
    {
        _ = SyncMembersAsync();
        return ValueTask.CompletedTask;
    }

    private async Task ProcessMemberChangesAsync()
    {
        await foreach (var completion in memberSyncRequests.Reader.ReadAllAsync())
        {
            try
            {
                await ApplyMemberListAsync(members.Current, LifecycleToken);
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
                ConsensusLog.MembersNotFollowed(Logger, failure, members.Current.Version);
                _ = completion.TrySetException(failure);
            }
        }
    }

    private async Task ApplyMemberListAsync(MemberConfiguration list, CancellationToken cancellationToken)
    {
        // This node remembers the new address of a member that has moved, until the list changes for that member.
        local.ForgetOutdatedAddresses(list);
        var wasMember = TryGetMember(local.Identity.MemberId) is not null;
        await UpdateRaftMembersAsync(list, cancellationToken);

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

    private async Task UpdateRaftMembersAsync(MemberConfiguration list, CancellationToken cancellationToken)
    {
        await using var scope = await ChangeConfigurationAsync(cancellationToken);

        // Locate gives each member the address at which it runs now.
        var listedMembers = list.SortedMembers.Select(local.Locate).ToDictionary(member => member.MemberId);
        var keptIds = new HashSet<ClusterMemberId>();
        foreach (var (id, member) in scope.Members)
        {
            if (CanKeep(member, listedMembers.GetValueOrDefault(id)))
            {
                _ = keptIds.Add(id);
            }
            else
            {
                // Tell both our own member object and DotNext.
                member.MarkAsRemoved();
                scope.MarkAsRemoved(member);
            }
        }

        var membersToAdd = listedMembers.Values.Where(identity => !keptIds.Contains(identity.MemberId));
        foreach (var identity in membersToAdd)
        {
            scope.MarkAsAdded(createMember(this, identity));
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
