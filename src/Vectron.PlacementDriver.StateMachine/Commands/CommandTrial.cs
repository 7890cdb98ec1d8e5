namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>What a command would do. Advice, warnings and dry runs all try their commands out this way.</summary>
/// <param name="Outcome">The command's outcome.</param>
/// <param name="State">The state after the command.</param>
/// <param name="Changes">What the command changed; null if it was not applied, or replaced the whole state.</param>
public sealed record CommandTrial(CommandOutcome Outcome, PlacementSnapshot State, StateChanges? Changes)
{
    /// <summary>Applies a command to a copy of a state, as if it were the next log entry.</summary>
    public static CommandTrial Run(Command command, PlacementSnapshot state, long nowUnixMs)
    {
        if (command.CheckFeatureLevel(state) is { } refusal)
        {
            return new CommandTrial(refusal, state, Changes: null);
        }

        var copy = new PlacementStateMachine();
        copy.Restore(state);
        var batch = new CommandBatch(nowUnixMs, [new Proposal(Guid.Empty, command)]);
        var outcome = copy.Apply(batch, state.AppliedIndex + 1).Single();
        return new CommandTrial(outcome, copy.Current, copy.LastChanges);
    }
}
