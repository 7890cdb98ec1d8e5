using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Computes forecasts: the answers for which moves have to be planned. Forecasts are expensive, so they run one at a
/// time and leave the other processors to lookups and Raft. Callers that ask the same question about the same revision
/// share one answer.
/// </summary>
internal sealed class ForecastRunner : IDisposable
{
    private const int MaxSharedAnswers = 16;

    private readonly SemaphoreSlim turn = new(1);

    // The shared answers, and the state that they are all about. Only the holder of the turn uses these two fields.
    private readonly Dictionary<object, object> answersByQuestion = [];
    private (long Revision, long ClockUnixMs) answeredState;

    /// <summary>Computes an answer once no other is being computed.</summary>
    /// <param name="compute">Computes the answer, and stops if its token is cancelled.</param>
    /// <param name="cancellationToken">Ends the wait and the computation.</param>
    public async Task<T> RunAsync<T>(Func<CancellationToken, T> compute, CancellationToken cancellationToken)
    {
        await turn.WaitAsync(cancellationToken);
        try
        {
            return compute(cancellationToken);
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Returns the earlier answer to an equal question about the same revision, or else computes one.</summary>
    /// <param name="state">The state that the question is about.</param>
    /// <param name="question">Identifies the question by its type and value.</param>
    /// <param name="compute">Computes the answer, which nobody may change afterwards.</param>
    /// <param name="cancellationToken">Ends the wait and the computation.</param>
    public Task<T> ShareAsync<T>(
        PlacementSnapshot state,
        object question,
        Func<CancellationToken, T> compute,
        CancellationToken cancellationToken)
        where T : notnull
    {
        return RunAsync(GetOrComputeAnswer, cancellationToken);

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

    /// <inheritdoc/>
    public void Dispose() => turn.Dispose();
}
