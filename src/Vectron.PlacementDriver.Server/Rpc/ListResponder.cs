using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>
/// Answers the list calls of the placement service. Only costly answers take a turn, because a waiting list occupies a
/// stream of the connection that also carries a gateway's routes.
/// </summary>
internal sealed class ListResponder(StateReader reader, LargeReadMiddleware largeReads, WorkerListCache workerCache)
{
    // A list is built only after a change, so this may take as long as a write.
    private const int MaxRecordsWithoutTurn = 2_000;

    // Up to this size, a list is sent like any other response.
    private const int MaxOrdinaryBytes = 4 * 1024;

    // Up to this size, copying a list costs about as much as the rest of the call.
    private const int MaxBytesWithoutTurn = 64 * 1024;

    private const int PartBytes = 16 * 1024;

    private readonly SharedList<ListWorkersResponse> workers = new(state => state.Workers, workerCache.GetParts);

    private readonly SharedList<ListCollectionsResponse> collections = new(
        state => state.Collections,
        state => Encode(new ListCollectionsResponse { Collections = { state.Collections.Keys } }));

    private readonly SharedList<ListRerankersResponse> rerankers = new(
        state => state.Rerankers, state => Encode(RerankerListing.Of(state)));

    /// <summary>Lists the workers of the state that the call has read, or of a newer one.</summary>
    public ValueTask<ListWorkersResponse> ListWorkersAsync(ServerCallContext call, PlacementSnapshot state) =>
        AnswerAsync(call, state, workers, recordCount: state.Workers.Count + state.Shards.Count);

    /// <summary>Lists the collections of the state that the call has read, or of a newer one.</summary>
    public ValueTask<ListCollectionsResponse> ListCollectionsAsync(ServerCallContext call, PlacementSnapshot state) =>
        AnswerAsync(call, state, collections, recordCount: state.Collections.Count);

    /// <summary>Lists the rerankers of the state that the call has read, or of a newer one.</summary>
    public ValueTask<ListRerankersResponse> ListRerankersAsync(ServerCallContext call, PlacementSnapshot state) =>
        AnswerAsync(call, state, rerankers, recordCount: state.Rerankers.Count);

    private static ImmutableArray<byte[]> Encode(IMessage response) => [.. response.ToByteArray().Chunk(PartBytes)];

    private async ValueTask<TResponse> AnswerAsync<TResponse>(
        ServerCallContext call, PlacementSnapshot state, SharedList<TResponse> list, int recordCount)
        where TResponse : class, IMessage, new()
    {
        var answer = recordCount <= MaxRecordsWithoutTurn ? list.GetOrBuild(state) : list.Find(state);
        if (answer is null || NeedsTurn(answer.Bytes))
        {
            answer = list.GetOrBuild(await reader.GetStateInTurnAsync(call));
        }

        if (answer.Bytes <= MaxOrdinaryBytes || largeReads.Begin(call.GetHttpContext()) is not { } read)
        {
            return answer.Message;
        }

        // The gRPC library needs a message from the handler, but the shared parts are sent in its place.
        await read.AnswerWithAsync(answer.Parts);
        return new TResponse();
    }

    private bool NeedsTurn(int bytes) => bytes switch
    {
        <= MaxOrdinaryBytes => false,

        // Callers that do not read their lists must not fill the memory.
        <= MaxBytesWithoutTurn => !largeReads.Turns.HasRoomToSend,
        _ => true,
    };
}
