using System.Runtime.CompilerServices;
using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Reads the state for a gRPC call, with the call's deadline and consistency. Reports the applied index in a trailer.
/// </summary>
internal sealed class StateReader(
    IReplicationHost replication, DeadlineTokens deadlines, LargeReadMiddleware largeReads, AdmissionLimiters limiters)
{
    /// <summary>Reads the state with the consistency that the call asks for.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PlacementSnapshot> ReadAsync(ServerCallContext call)
    {
        var snapshot = RpcMetadata.IsLocalReadRequested(call)
            ? ReadLocalState()
            : await replication.ReadAsync(CallDeadline.Of(call), deadlines.GetToken(call));
        Credential.ThrowIfRevoked(call, snapshot);
        AppliedIndexTrailer.Set(call, snapshot);
        return snapshot;
    }

    /// <summary>
    /// Reads the state for an answer whose cost grows with the cluster, and <see cref="TakeTurnAsync">takes a
    /// turn</see>.
    /// </summary>
    public async ValueTask<PlacementSnapshot> ReadInTurnAsync(ServerCallContext call)
    {
        _ = await ReadAsync(call);
        return await GetStateInTurnAsync(call);
    }

    /// <summary>
    /// Takes a turn after a <see cref="ReadAsync">read</see>, and returns the newest state. That is as linearizable as
    /// the state that was read, and callers can share what is cached for it.
    /// </summary>
    public async ValueTask<PlacementSnapshot> GetStateInTurnAsync(ServerCallContext call)
    {
        await TakeTurnAsync(call);
        var snapshot = replication.Current;
        AppliedIndexTrailer.Set(call, snapshot);
        return snapshot;
    }

    /// <summary>
    /// Makes the call a <see cref="LargeRead"/>, and waits for its turn. The call must then answer without waiting for
    /// anything else, because it holds up all other large reads.
    /// </summary>
    public async ValueTask TakeTurnAsync(ServerCallContext call, bool isRoute = false)
    {
        if (largeReads.Begin(call.GetHttpContext(), isRoute) is not { } read)
        {
            return;
        }

        using var suspension = limiters.Suspend(call);
        await read.TakeTurnAsync(call.CancellationToken);
    }

    private PlacementSnapshot ReadLocalState()
    {
        // A stopped node must not serve reads: it has left the cluster, or its state cannot be trusted.
        var status = replication.Status;
        if (status.Role == RaftRole.Stopped)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, status.WaitingFor);
        }

        return replication.Current;
    }
}
