using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Answers the reads that gateways route by. Unlike other reads, they may be <see cref="StaleReads">stale</see> while
/// there is no leader, and they wait for a new collection's <see cref="FirstRoutes">first routes</see>.
/// </summary>
internal sealed class RouteReader(
    IReplicationHost replication, StateReader reader, DeadlineTokens deadlines, StaleReads staleReads,
    FirstRoutes firstRoutes)
{
    // The routes of a collection with more shards cost as much as a list.
    private const int MaxShardsOfSmallRoutes = 256;

    /// <summary>Reads the state for a list that gateways need.</summary>
    public Task<PlacementSnapshot> ReadAsync(ServerCallContext call) =>
        ReadAndAnswerAsync(call, awaitedCollection: null, snapshot => snapshot);

    /// <summary>Answers a request for a collection's routes, or refuses it if the collection does not exist.</summary>
    /// <param name="call">The call.</param>
    /// <param name="name">The collection's name.</param>
    /// <param name="answer">Builds the response, or <see cref="RpcStatus.Refuse">refuses</see> the call.</param>
    public Task<TResponse> AnswerAsync<TResponse>(
        ServerCallContext call, string name, Func<PlacementSnapshot, Collection, TResponse> answer)
        where TResponse : class, new() =>
        ReadAndAnswerAsync(call, name, snapshot => AnswerOrRefuse(call, snapshot, name, answer));

    /// <summary>Like <see cref="AnswerAsync"/>, for an answer that visits every shard of the collection.</summary>
    public Task<TResponse> AnswerForAllShardsAsync<TResponse>(
        ServerCallContext call, string name, Func<PlacementSnapshot, Collection, TResponse> answer)
        where TResponse : class, new()
    {
        var isLarge = replication.Current.FindCollection(name)?.Routes.ShardIds.Length > MaxShardsOfSmallRoutes;
        return isLarge ? AnswerInTurnAsync(call, name, answer) : AnswerAsync(call, name, answer);
    }

    private static TResponse AnswerOrRefuse<TResponse>(
        ServerCallContext call, PlacementSnapshot snapshot, string name,
        Func<PlacementSnapshot, Collection, TResponse> answer)
        where TResponse : new()
    {
        if (snapshot.FindCollection(name) is { } collection)
        {
            return answer(snapshot, collection);
        }

        return RpcStatus.Refuse<TResponse>(call, StatusCode.NotFound, CollectionRule.CreateNotFoundMessage(name));
    }

    private async Task<TResponse> AnswerInTurnAsync<TResponse>(
        ServerCallContext call, string name, Func<PlacementSnapshot, Collection, TResponse> answer)
        where TResponse : new()
    {
        var state = await ReadAndAnswerAsync(call, name, snapshot => snapshot);
        await reader.TakeTurnAsync(call, isRoute: true);
        return AnswerOrRefuse(call, state, name, answer);
    }

    private async Task<TAnswer> ReadAndAnswerAsync<TAnswer>(
        ServerCallContext call, string? awaitedCollection, Func<PlacementSnapshot, TAnswer> answer)
        where TAnswer : class
    {
        if (RpcMetadata.IsLocalReadRequested(call))
        {
            return answer(await reader.ReadAsync(call));
        }

        PlacementSnapshot? state = null;
        var deadlineToken = deadlines.GetToken(call);
        var acceptsStaleAnswer = staleReads.IsEnabled && !RpcMetadata.HasConsistency(call);
        if (acceptsStaleAnswer)
        {
            // This read ends before the default deadline, so only a caller's own deadline is worth watching.
            var readToken = DeadlineTokens.HasDeadline(call) ? deadlineToken : CancellationToken.None;
            state = await staleReads.TryReadLinearizablyAsync(readToken);
            if (state is null && staleReads.TryAnswer(call, answer) is { } staleAnswer)
            {
                return staleAnswer;
            }
        }

        // If there is no leader, this read waits for one.
        state ??= await replication.ReadAsync(CallDeadline.Of(call), deadlineToken);
        Credential.ThrowIfRevoked(call, state);
        if (awaitedCollection is not null)
        {
            state = await firstRoutes.WaitAsync(state, awaitedCollection, call);
        }

        AppliedIndexTrailer.Set(call, state);
        return answer(state);
    }
}
