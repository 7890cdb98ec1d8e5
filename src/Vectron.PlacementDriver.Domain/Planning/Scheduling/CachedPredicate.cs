namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Evaluates a costly question at most once for each id. Not thread-safe.</summary>
internal sealed class CachedPredicate(Func<ulong, bool> evaluate)
{
    private static readonly object Yes = true;
    private static readonly object No = false;

    private readonly IdDictionary<object>.Builder answers = new IdDictionary<object>().ToBuilder();

    public bool IsTrueFor(ulong id) => (answers.GetValueOrDefault(id) ?? (answers[id] = evaluate(id) ? Yes : No)) == Yes;
}
