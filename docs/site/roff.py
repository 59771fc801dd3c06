"""roff.py - turns the programs' plain texts into lines of a manual page."""
import re


def roff(text: str) -> str:
    """Each sentence gets a line, a blank line begins a paragraph, and backticks become quotes."""
    text = re.sub(r"`([^`]*)`", r"\\(oq\1\\(cq", text.replace("\\", "\\e")).replace("--", "\\-\\-")
    paragraphs = [re.sub(r"(?<=[^.]\.) (?=[^a-z])", "\n", " ".join(paragraph.split())) for paragraph in text.split("\n\n")]
    return "\n.Pp\n".join(re.sub(r"(?m)^(?=[.'])", r"\\&", paragraph) for paragraph in paragraphs)
