using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>One step of a client's call, and what <c>doctor --probe</c> saw of it.</summary>
/// <param name="Step">The short name of the step, for use in scripts.</param>
/// <param name="What">What happens in the step.</param>
internal sealed record PathStep(string Step, string What)
{
    /// <summary>The result of a step in which nothing failed.</summary>
    public const string Ok = "ok";

    /// <summary>The result of a step in which something failed, even if clients can do without it.</summary>
    public const string Failed = "failed";

    /// <summary>The result of a step that could not be seen, or not clearly.</summary>
    public const string NotChecked = "not checked";

    /// <summary><see cref="Ok"/>, <see cref="Failed"/> or <see cref="NotChecked"/>.</summary>
    public string Result { get; private init; } = NotChecked;

    /// <summary>What failed, and what the check left out.</summary>
    public ImmutableArray<string> Details { get; init; } = [];

    /// <summary>Returns the step as checked. It is ok if there is no failure.</summary>
    public PathStep WithFailures(IEnumerable<string> failures)
    {
        ImmutableArray<string> details = [.. failures];
        return this with { Result = details.IsEmpty ? Ok : Failed, Details = details };
    }

    /// <summary>Adds reasons why the step cannot be called ok, although they are no failures.</summary>
    public PathStep WithDoubts(IReadOnlyCollection<string> doubts)
    {
        if (Result == Failed)
        {
            return doubts.Aggregate(this, (step, doubt) => step.Except(doubt));
        }

        return doubts.Count == 0 ? this : this with { Result = NotChecked, Details = Details.AddRange(doubts) };
    }

    /// <summary>Notes a part that the check left out.</summary>
    public PathStep Except(string part) => this with { Details = Details.Add($"{NotChecked}: {part}") };
}
