using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>Adds an operator's completed change of the members or the leader to the cluster's history.</summary>
/// <remarks>
/// The node that made the change records it, because the node that the operator called may have just been removed.
/// </remarks>
internal sealed partial class MemberChangeRecorder(IReplicationHost host, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    /// <summary>Records a change. A failure is only logged, because the change itself has succeeded.</summary>
    /// <param name="request">The request that was carried out.</param>
    /// <param name="ownNodeId">This node, which led when the request arrived.</param>
    public async Task RecordAsync(ChangeMembersRequest request, ulong ownNodeId)
    {
        if (request.By.Length == 0)
        {
            return;
        }

        var command = request.Kind switch
        {
            MemberChangeKind.Add => new RecordMemberChange(MemberChange.Added, request.NodeId),
            MemberChangeKind.Remove => new RecordMemberChange(MemberChange.Removed, request.NodeId),
            MemberChangeKind.Readmit => new RecordMemberChange(MemberChange.Readmitted, request.NodeId),
            _ => new RecordMemberChange(MemberChange.HandedOver, ownNodeId),
        };

        // The change must be recorded even if its caller has left.
        using var timeout = new CancellationTokenSource(MaxWait, time);
        try
        {
            await host.ProposeAsync(command, key: null, request.By, DateTime.MaxValue, timeout.Token);
        }
        catch (Exception failure) when (failure is ReplicationException or OperationCanceledException)
        {
            Log.NotRecorded(logger, command.Change, command.NodeId, request.By, failure.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(2240, LogLevel.Warning,
            "The history may lack the change {Change} of node {NodeId}, which {Caller} made: {Problem}")]
        public static partial void NotRecorded(
            ILogger logger, MemberChange change, ulong nodeId, string caller, string problem);
    }
}
