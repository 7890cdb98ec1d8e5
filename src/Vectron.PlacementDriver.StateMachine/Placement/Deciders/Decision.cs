namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>The verdict of one decider, with its reason.</summary>
/// <param name="Decider">The name of the decider.</param>
/// <param name="Verdict">The decider's verdict.</param>
/// <param name="Reason">The reason for the verdict.</param>
public sealed record Decision(string Decider, Verdict Verdict, string Reason);
