using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.StateMachine;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Planning sees the state machine's internals, so the compiler cannot keep it away from a draft.</summary>
public sealed class PlanningBoundaryTests
{
    // The compiled code also names the types that the source leaves to inference.
    [Fact]
    public void Planning_TriesCommandsOutOnlyThroughCommandTrial()
    {
        using var assembly = new PEReader(File.OpenRead(typeof(RefusalAdvice).Assembly.Location));
        var metadata = assembly.GetMetadataReader();

        var usedTypes = metadata.TypeReferences
            .Select(type => metadata.GetString(metadata.GetTypeReference(type).Name));

        usedTypes.Should().Contain(nameof(CommandTrial))
            .And.NotContain([nameof(PlacementDraft), nameof(PlacementStateMachine)]);
    }
}
