using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Testing.States;

public static class MovePlannerExtensions
{
    extension(MovePlanner)
    {
        /// <summary>Plans the moves that are needed and not paused, whatever the limits on concurrent moves.</summary>
        public static ImmutableArray<MoveStart> PlanAll(PlacementSnapshot snapshot) =>
            MovePlanner.Plan(new MovePlanning(snapshot, enforcesMoveLimits: false));
    }
}
