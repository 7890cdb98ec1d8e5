namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 9.</summary>
internal static class Level9
{
    /// <summary>
    /// A new cluster records the signs that it has taken the place of a lost state, and then skips that state's ids.
    /// </summary>
    public const int LostStates = 9;

    /// <summary>A freeze that an operator declares has a reason of its own, instead of that of a restore.</summary>
    public const int DeclaredFreezes = 9;
}
