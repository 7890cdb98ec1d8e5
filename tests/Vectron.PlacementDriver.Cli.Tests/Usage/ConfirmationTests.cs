using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class ConfirmationTests
{
    [Theory]
    [InlineData("y\n", true)]
    [InlineData("Yes \n", true)]
    [InlineData("n\n", false)]
    [InlineData("\n", false)]
    [InlineData("yesterday\n", false)]
    [InlineData("", false)]
    public void Prompt_ReturnsTrueOnlyForYes(string typedText, bool expected)
    {
        using var input = new StringReader(typedText);
        using var output = new StringWriter();

        Confirmation.Prompt("docs will be gone.", input, output).Should().Be(expected);

        output.ToString().Should().StartWith("docs will be gone. Continue? [y/n] (n): ");
    }
}
