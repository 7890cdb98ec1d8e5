using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Computes forecasts, which are the answers for which moves have to be planned, and the state's hash. These can take
/// seconds, so they have their own turns and their own thread, and hold up neither large reads nor the thread pool.
/// Callers that ask the same question about the same revision share one answer.
/// </summary>
internal sealed class ForecastRunner(HeavyCallers heavyCallers) : IDisposable
{
    private const int MaxSharedAnswers = 16;

    // With half a core, there is one turn at a time.
    private readonly TurnScheduler turns = new(cores: 0.5, TimeProvider.System);

    // The shared answers, and the state that they are all about. Only the holder of the turn uses these two fields.
    private readonly Dictionary<object, object> answersByQuestion = [];
    private (long Revision, long ClockUnixMs) answeredState;

    /// <summary>Computes an answer once no other is being computed.</summary>
    /// <param name="context">The call that asks.</param>
    /// <param name="compute">Computes the answer, and stops if its token is cancelled.</param>
    /// <param name="cancellationToken">Ends the wait and the computation.</param>
    public async Task<T> RunAsync<T>(
        HttpContext context, Func<CancellationToken, T> compute, CancellationToken cancellationToken)
    {
        if (ClientConnection.Of(context) is not { } connection)
        {
            return compute(cancellationToken);
        }

        var turn = await turns.WaitAsync(HeavyCallers.GetMethod(context), connection, cancellationToken);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            T answer = default!;
            await DedicatedThread.Run(() => answer = compute(cancellationToken));
            return answer;
        }
        finally
        {
            heavyCallers.AddCost(context, turns.End(turn));
        }
    }

    /// <summary>Returns the earlier answer to an equal question about the same revision, or else computes one.</summary>
    /// <param name="context">The call that asks.</param>
    /// <param name="state">The state that the question is about.</param>
    /// <param name="question">Identifies the question by its type and value.</param>
    /// <param name="compute">Computes the answer, which nobody may change afterwards.</param>
    /// <param name="cancellationToken">Ends the wait and the computation.</param>
    public Task<T> ShareAsync<T>(
        HttpContext context,
        PlacementSnapshot state,
        object question,
        Func<CancellationToken, T> compute,
        CancellationToken cancellationToken)
        where T : notnull
    {
        return RunAsync(context, GetOrComputeAnswer, cancellationToken);

        T GetOrComputeAnswer(CancellationToken token)
        {
            var askedState = (state.Revision, state.ClockUnixMs);
            if (askedState != answeredState || answersByQuestion.Count > MaxSharedAnswers)
            {
                answersByQuestion.Clear();
                answeredState = askedState;
            }

            if (!answersByQuestion.TryGetValue(question, out var answer))
            {
                answer = compute(token);
                answersByQuestion.Add(question, answer);
            }

            return (T)answer;
        }
    }

    /// <summary>Shares or computes the answer for a gRPC call, and stops if the call is cancelled.</summary>
    public Task<T> ShareAsync<T>(
        PlacementSnapshot state, object question, ServerCallContext call, Func<CancellationToken, T> compute)
        where T : notnull =>
        ShareAsync(call.GetHttpContext(), state, question, compute, call.CancellationToken);

    /// <inheritdoc/>
    public void Dispose() => turns.Dispose();
}
