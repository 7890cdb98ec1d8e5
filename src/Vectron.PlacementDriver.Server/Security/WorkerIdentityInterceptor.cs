using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Prevents a worker from registering or sending heartbeats as another worker. A worker's certificate or token names
/// its Raft address, which is permanently bound to the worker's id. The credential does not name the id, so it can be
/// issued before the worker has one. The driver needs no extra state to check the credential.
/// </summary>
internal sealed class WorkerIdentityInterceptor(IReplicationHost replication)
{
    /// <summary>Wraps a unary method.</summary>
    public UnaryServerMethod<TRequest, TResponse> Intercept<TRequest, TResponse>(UnaryServerMethod<TRequest, TResponse> next)
        where TRequest : class
        where TResponse : class => async (request, context) =>
    {
        await EnsureOwnRequestAsync(request, context);
        return await next(request, context);
    };

    private async ValueTask EnsureOwnRequestAsync(object request, ServerCallContext context)
    {
        if (CallerAuthenticator.GetIdentity(context) is { Role: Role.Worker } caller)
        {
            switch (request)
            {
                case RegisterWorkerRequest register:
                    EnsureOwnAddress(caller, register.RaftAddress, "raft_address");
                    await EnsureAddressIsUnclaimedAsync(caller, register.GrpcAddress, context);
                    break;
                case RegisterRerankerRequest register:
                    EnsureOwnAddress(caller, register.GrpcAddress, "grpc_address");
                    break;
                case HeartbeatRequest heartbeat when TryParseId(heartbeat.WorkerId, out var id):
                    EnsureOwnAddress(caller, await GetAddressAsync(FindWorkerAddress, id, context), $"worker '{id}' at");
                    break;
                case RerankerHeartbeatRequest heartbeat when TryParseId(heartbeat.RerankerId, out var id):
                    EnsureOwnAddress(caller, await GetAddressAsync(FindRerankerAddress, id, context), $"reranker '{id}' at");
                    break;
            }
        }
    }

    private static bool TryParseId(string id, out ulong value) =>
        ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out value);

    // Let empty values and unknown ids through: the service rejects them with a better message.
    private static void EnsureOwnAddress(Identity caller, string address, string subject)
    {
        if (address.Length > 0 && address != caller.Name)
        {
            throw new RpcException(new Status(
                StatusCode.PermissionDenied, $"{caller} may not act for {subject} {QuotedText.Of(address)}: a worker may act only for itself"));
        }
    }

    private async ValueTask EnsureAddressIsUnclaimedAsync(Identity caller, string address, ServerCallContext context)
    {
        if (GrpcAddressClaim.FindOwner(await ReadLatestStateAsync(context), caller, address) is { } owner)
        {
            throw new RpcException(new Status(
                StatusCode.PermissionDenied,
                $"{caller} may not register grpc_address {QuotedText.Of(address)}: it belongs to worker '{owner.Id}' at raft_address {QuotedText.Of(owner.RaftAddress)}"));
        }
    }

    // A worker that is no longer listed keeps its id and may come back with that id.
    private static string? FindWorkerAddress(PlacementSnapshot snapshot, ulong id)
    {
        if (snapshot.Workers.TryGetValue(id, out var worker))
        {
            return worker.RaftAddress;
        }

        return snapshot.AbsentWorkers.TryGetValue(id, out var absent) ? absent.Worker.RaftAddress : null;
    }

    private static string? FindRerankerAddress(PlacementSnapshot snapshot, ulong id) =>
        snapshot.Rerankers.TryGetValue(id, out var reranker) ? reranker.GrpcAddress : null;

    private async ValueTask<string> GetAddressAsync(
        Func<PlacementSnapshot, ulong, string?> findAddress, ulong id, ServerCallContext context)
    {
        // An id's address never changes, so the local state is good enough. A linearizable read is needed only if
        // the local state does not contain the id.
        return findAddress(replication.Current, id) ?? findAddress(await ReadLatestStateAsync(context), id) ?? "";
    }

    private ValueTask<PlacementSnapshot> ReadLatestStateAsync(ServerCallContext context) => replication.ReadAsync(context.Deadline, context.CancellationToken);
}
