using System.Threading.Channels;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Keeps DotNext's members in sync with the newest saved member list.</summary>
internal sealed partial class RaftEngine
{
    private readonly Channel<TaskCompletionSource> memberSyncRequests = Channel.CreateUnbounded<TaskCompletionSource>();
    private Task memberSyncLoop = Task.CompletedTask;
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
        return memberSyncRequests.Writer.TryWrite(completion) ? completion.Task : Task.CompletedTask;
    }

    /// <summary>
    /// Adopts a member list that another node has saved, if it is newer than this node's. This is safe because
    /// nodes save only committed lists.
    /// </summary>
    public async Task AdoptNewerMemberListAsync(MemberConfiguration list, long version)
    {
        if (await members.SaveConfigurationAsync(list, version, LifecycleToken))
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

    // Receiving a new member list implies that the previous list is committed. A node that acknowledges the new list
    // must already be using the previous list to compute quorums. So adopt the previous list now, instead of waiting
    // for the state machine.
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
        local.ForgetPublishedMoves(list);
        var wasMember = TryGetMember(local.Identity.MemberId) is not null;
        await using (var scope = await ChangeConfigurationAsync(cancellationToken))
        {
            var membersToAdd = list.SortedMembers.Select(local.Locate).ToDictionary(member => member.MemberId);
            foreach (var (id, member) in scope.Members)
            {
                // A member whose address has changed is replaced, so that it gets a new connection.
                var isListed = membersToAdd.TryGetValue(id, out var identity);
                var hasMoved = member.Identity != identity && member.IsRemote;
                if (isListed && !hasMoved)
                {
                    _ = membersToAdd.Remove(id);
                }
                else
                {
                    member.MarkAsRemoved();
                    scope.MarkAsRemoved(member);
                }
            }

            foreach (var identity in membersToAdd.Values)
            {
                scope.MarkAsAdded(createMember(this, identity));
            }
        }

        if (list.Count > 0 && list.Count % 2 == 0)
        {
            // Warn that the cluster should have an odd number of members.
            ConsensusLog.OddSize(Logger, list.Count);
        }

        if (wasMember && !list.SortedMembers.Any(member => member.MemberId == local.Identity.MemberId))
        {
            RecordRemoval(list.Version);
        }
    }
}
