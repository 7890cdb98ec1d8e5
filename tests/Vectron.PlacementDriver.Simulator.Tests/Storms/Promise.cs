namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What the driver promises in every storm.</summary>
internal enum Promise
{
    NothingIsLost,
    OneFaultStopsNothing,
    NoAnswerIsShort,
    NothingStaysStuck,

    /// <summary>The checks that every scenario has, such as those of the contract and of the state.</summary>
    ScenarioChecksHold,
}
