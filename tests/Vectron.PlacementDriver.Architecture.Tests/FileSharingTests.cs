using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>The log reads files that it is writing. Only Windows enforces their sharing modes.</summary>
public sealed class FileSharingTests
{
    [Fact]
    public void EveryHandleThatReadsTheLog_AllowsWrites() =>
        SourceFile.ProductFiles.Where(file => file.Path.Contains("/Wal/", StringComparison.Ordinal))
            .SelectMany(file => file.Nodes.OfType<InvocationExpressionSyntax>())
            .Where(call => call.Expression.ToString() == "File.OpenHandle")
            .Select(call => call.ToString())
            .Where(call => !call.Contains("FileAccess.Write", StringComparison.Ordinal))
            .Should().NotBeEmpty().And.AllSatisfy(call => call.Should().Contain("FileShare.ReadWrite"));
}
