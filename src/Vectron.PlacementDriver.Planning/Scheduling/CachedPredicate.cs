namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>Evaluates a costly question at most once for each id. Not thread-safe.</summary>
internal sealed class CachedPredicate(Func<ulong, bool> evaluate)
{
    // IdDictionary holds only objects, so these two shared objects stand for true and false.
    private static readonly object Yes = true;
    private static readonly object No = false;

    private readonly IdDictionary<object>.Builder answers = new IdDictionary<object>().ToBuilder();

    public bool IsTrueFor(ulong id)
    {
        var answer = answers.GetValueOrDefault(id);
        if (answer is null)
        {
            answer = evaluate(id) ? Yes : No;
            answers[id] = answer;
        }

        return answer == Yes;
    }
}
