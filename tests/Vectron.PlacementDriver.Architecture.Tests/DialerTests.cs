using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>A gRPC channel can hang for good if its handler has no connect callback.</summary>
public sealed class DialerTests
{
    [Fact]
    public void EveryHandler_UsesTheSharedDialer() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<ObjectCreationExpressionSyntax>())
            .Where(creation => creation.Type.ToString() == nameof(SocketsHttpHandler))
            .Where(creation => !creation.ToString().Contains("Dialer.DialAsync", StringComparison.Ordinal))
            .Select(creation => Path.GetFileName(creation.SyntaxTree.FilePath))
            .Should().Equal(["ReplayCommand.cs"], "only that handler makes no gRPC calls");
}
