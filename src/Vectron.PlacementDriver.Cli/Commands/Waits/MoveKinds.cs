namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The kinds of moves, as the driver names them.</summary>
internal static class MoveKinds
{
    public const string Repair = "repair";
    public const string FillUp = "fill-up";
    public const string Trim = "trim";
    public const string Drain = "drain";
    public const string Rule = "rule move";
    public const string Rebalance = "rebalance";

    /// <summary>Returns the kind of scheduling whose pause holds a kind of move back.</summary>
    public static string GetSchedulingKind(string moveKind) => moveKind switch
    {
        Repair or FillUp or Trim => Repair,
        Drain => Drain,
        _ => Rebalance,
    };
}
