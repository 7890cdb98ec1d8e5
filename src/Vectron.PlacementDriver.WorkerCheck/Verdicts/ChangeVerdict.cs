namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>What a check says about a change, from best to worst.</summary>
internal enum ChangeVerdict
{
    Works,
    Untested,
    Fails,
}
