namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Finds out which text a person can read.</summary>
internal static class VisibleText
{
    /// <summary>A script that returns the letters of an element that are neither hidden nor clipped.</summary>
    public const string Script = """
        element => {
          const isVisible = (box, parent) => {
            if (!parent) return box.width > 0;
            const { left, right } = parent.getBoundingClientRect();
            const isOutside = box.left < left - 1 || box.right > right + 1;
            const isClipped = isOutside && getComputedStyle(parent).overflowX !== "visible";
            return !isClipped && isVisible(box, parent.parentElement);
          };
          const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
          let text = "";
          while (walker.nextNode()) {
            const node = walker.currentNode;
            for (let i = 0; i < node.length; i++) {
              const range = new Range();
              range.setStart(node, i);
              range.setEnd(node, i + 1);
              if (isVisible(range.getBoundingClientRect(), node.parentElement)) text += node.data[i];
            }
          }
          return text;
        }
        """;
}
