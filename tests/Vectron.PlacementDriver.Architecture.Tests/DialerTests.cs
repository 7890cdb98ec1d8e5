using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// Without the dialer, a gRPC channel can hang for good, and a name whose first address is silent is never reached.
/// </summary>
public sealed class DialerTests
{
    [Fact]
    public void EveryHandler_UsesTheSharedDialer() =>
        SourceFile.ProductFiles
            .SelectMany(file => file.Nodes.OfType<ObjectCreationExpressionSyntax>())
            .Where(creation => creation.Type.ToString() == nameof(SocketsHttpHandler))
            .Where(creation => !creation.ToString().Contains("Dialer.DialAsync", StringComparison.Ordinal))
            .Select(creation => Path.GetFileName(creation.SyntaxTree.FilePath))
            .Should().BeEmpty();
}
